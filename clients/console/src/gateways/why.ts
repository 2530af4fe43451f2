import { i18n } from '../i18n'
import { traitsOf } from '../wire/kinds'

/** Messages from devices and drivers, with the keys under gateways.why. Specific patterns come first. */
const known: [RegExp, string][] = [
  ...['codec', 'encryption', 'request', 'full', 'no_position', 'no_sound', 'failed']
    .map((cause): [RegExp, string] => [new RegExp(`^a call couldn't be taken: ${cause}$`), `missed_${cause}`]),
  // An adapter joins its troubles with "; ". Such a list counts as unknown, so that none of them is lost.
  ...['wrong_token', 'needs_tls', 'needs_upgrade']
    .map((cause): [RegExp, string] => [new RegExp(`^a connection from \\S+ was refused: ${cause}$`), `adapter_${cause}`]),
  [/^the adapter hasn't connected$/, 'adapter_absent'], [/^the program hasn't said hello yet$/, 'adapter_no_hello'],
  [/^restart \d+: it has connected again[^;]*$/, 'adapter_replaced'], [/^restart [^;]*its connection is closed$/, 'adapter_closed'],
  [/^the call of radio \S+ wasn't taken[^;]*$/, 'adapter_missed_call'],
  [/^the exchange refuses user/, 'trunk_password'], [/^the exchange doesn't know/, 'trunk_user'], [/^the exchange's name/, 'trunk_name'],
  [/^the exchange doesn't answer/, 'trunk_silent'], [/the exchange refuses us/, 'trunk_denied'],
  [/^(no call with the radio gateway|the radio gateway doesn't answer)/, 'line_no_call'], [/^the radio gateway refuses/, 'line_refused'],
  [/^the radio gateway hasn't registered/, 'line_unregistered'], [/^the radio gateway's unit/, 'line_no_extension'],
  [/^the radio gateway's trunk/, 'line_no_trunk'], [/^the limit of calls/, 'line_full'],
  [/^no sound comes from the radio gateway/, 'line_no_sound'],
  [/^the radio gateway has put/, 'line_held'], [/^a signal has blocked/, 'channel_blocked'],
  [/^the channel .* is for the group/, 'group_missing'],
  [/^the bundle node doesn't answer/, 'dtn_silent'], [/^the bundle node closes/, 'dtn_closed'], [/^the bundle node speaks another version/, 'dtn_version'],
  [/^the bundle node has no TLS/, 'dtn_no_tls'], [/^TLS with the bundle node/, 'dtn_tls'],
  [/^the bundle node isn't/, 'dtn_other'], [/^what answers isn't a TCPCL/, 'dtn_foreign'], [/^no bundle node listens/, 'dtn_nobody'],
  [/^the system has told this card/, 'silenced'], [/^the terminal is set to radio silence/, 'radio_silence'], [/^no beam is locked/, 'no_beam'],
  [/^the terminal's battery/, 'battery'],
  [/^the card's level is unknown in/, 'old_sentences'], [/^the card's level is unknown/, 'level_unknown'],
  [/^other sites are told another card/, 'other_card'],
  [/^the card reports no broadcast/, 'no_broadcast_address'], [/^the radio modem is silent/, 'modem_silent'],
  [/^the radio modem refuses the call sign/, 'call_refused'], [/^frames arrive as KISS type/, 'kiss_type'],
  [/^frames of \S+ arrive cut/, 'frames_cut'],
  [/^nothing answers at the port: is it a Beidou/, 'not_beidou'], [/^the terminal has no card/, 'no_sending_card'], [/^another terminal here/, 'card_twice'],
  [/^the repeater has not logged in/, 'no_login'], [/^the repeater has a new address/, 'repeater_moving'],
  [/^nothing listens at the bridge/, 'bridge_gone'], [/^the card is busy/, 'card_busy'],
  [/^the repeater has another password/, 'repeater_password'], [/^another repeater claims/, 'repeater_twice'], [/^the master does not answer/, 'master_silent'],
  [/^the master refuses the password/, 'master_password'],
  [/^the master refuses our number/, 'master_number'], [/^the master's name/, 'master_name'], [/^its port cannot be opened/, 'port_taken'],
  [/^the modem does not answer/, 'modem_reset'], [/^the modem refuses its frequencies/, 'modem_tuned'], [/^the modem has one receiver/, 'modem_simplex'],
  [/^no card, or one whose PIN/, 'pin'],
  [/^no network/, 'no_network'], [/^the transmitter does not come on/, 'not_on'], [/^the transmitter cannot be keyed/, 'not_keyed'],
  [/^the transmitter may still be on/, 'still_on'], [/^the node that it is plugged into/, 'node_silent'],
  [/ answer: the connection was closed$/, 'carrier_closed'], [/a packet is unreadable; check/, 'sms_unreadable'],
  [/ sent a web page/, 'peer_web_page'], [/ redirects to another address/, 'peer_redirected'],
  [/^url: the group robots/, 'robot_webhook'], [/ may have taken the packet/, 'broadcast_uncertain'],
  [/^its answers aren't checked/, 'unchecked'], [/calls play a built-in sentence/, 'no_speech'],
  [/^(it sends nothing any more|the camera ended the stream)/, 'camera_silent'],
  [/^the camera does not answer/, 'camera_unreached'],
  [/^it does not answer, or refuses this stream/, 'camera_srt_unreached'],
  [/^the camera refuses this user/, 'camera_password'],
  [/^the camera has nothing at this path/, 'camera_path'],
  [/^the camera refuses/, 'camera_refuses'],
  [/^the camera's certificate/, 'camera_certificate'],
  [/^it has no pictures/, 'camera_no_pictures'],
  [/^it sends only sound/, 'camera_only_sound'], [/^its pictures have stopped/, 'camera_stopped'],
  [/^it codes as /, 'camera_codec'], [/^it sends a message that is too large/, 'camera_too_large'],
  [/^it sends B-frames/, 'camera_b_frames'], [/^it announces one codec/, 'camera_other_codec'],
  [/^the account's balance/, 'balance'], [/^push.contact/, 'push_contact'],
  [/^it sends, but no key frame/, 'camera_key_frame'], [/^it sends no IDR/, 'camera_no_idr'],
  [/^nothing comes from it\. Check the camera/, 'camera_nothing'],
  [/^what it sends cannot be read/, 'camera_unreadable'],
  [/^somebody at \S+ was refused/, 'camera_sender_refused'],
  [/raise tak.max_clients$/, 'tak_full'], [/^a TAK device sends/, 'tak_offender'],
  [/^without pull or callback/, 'no_replies'], [/^no sound comes, not even/, 'sound_in'],
  [/^our sound isn't taken/, 'sound_out'], [/its RTP port refuses our sound/, 'line_rtp'],
  [/^the server is stopping/, 'camera_stopping'],
  [/no such file or directory|no such device/, 'absent'], [/permission denied/, 'permission'], [/resource busy/, 'in_use'], [/input\/output error/, 'io'],
  [/connection refused/, 'refused'], [/timeout|deadline exceeded/, 'timeout'],
  [/^\S+ does not answer: /, 'peer_silent'],
]

/** The translation key for a message, if it is a known one. */
export const whyOf = (message: string): string | undefined => known.find(([pattern]) => pattern.test(message))?.[1]

/** Advice by kind and fault, for cameras. */
const cameraAdvice: Record<string, string> = {
  srt_no_answer: 'camera_no_answer', rtsp_no_answer: 'camera_no_answer',
  srt_refused: 'camera_refused', rtsp_refused: 'camera_refused',
}

/** The key under gateways.todo for a kind of gateway that has no advice of its own for a fault. */
export function adviceOf(kind: string, fault: string): string {
  const traits = traitsOf(kind)
  if (fault === traits.listen_fault) return 'listener_down'
  const general = fault === 'no_answer' && !traits.wired ? 'network_no_answer' : fault
  return cameraAdvice[`${kind}_${fault}`] ?? general
}

/** Captures "no credit" in "host refused: no credit", and "503 Busy" in "host answered 503 Busy". */
const quoted = /^\S+ (?:refused: |answered: |answered (?=\d{3} )|refused the packet with code )(.+)/

/** The other system's own words within a message, such as an operator's reason for a refusal. */
export const peerWordsOf = (message = ''): string | undefined => quoted.exec(message)?.[1]

/** The kinds of failure that an unknown message may tell of, with the keys under gateways.failure. */
const failures: [RegExp, string][] = [
  [/x509|certificate|\btls\b/i, 'certificate'], [/no such host|\blookup /i, 'name'],
  [/address already in use|\bbind:/i, 'port'], [/password|unauthori[sz]ed|forbidden|authenticat/i, 'login'],
  [/unreachable|no route|\bdial /i, 'network'], [/\bEOF\b|reset by peer|broken pipe|closed/i, 'broken'],
  [/malformed|unexpected|invalid|unreadable/i, 'data'],
]

/** Readings such as "-110 dBm", and a device's own Chinese, need no translation. */
const isEnglish = (message: string): boolean =>
  (/\p{Script=Han}/u.test(message) ? /[a-z]{2}:? [a-z]{2}/i : /[a-z]{3}|EOF/).test(message)

/** A gateway's message in the page's language. An unknown one gives its kind of failure, and stays as `detail`. */
export function explainWhy(message: string): { text: string; detail?: string } {
  const { t } = i18n.global
  const words = peerWordsOf(message)
  if (words) return { text: t('gateways.why.peer_said', { words }) }
  const key = whyOf(message)
  if (key) return { text: t(`gateways.why.${key}`) }
  if (!isEnglish(message)) return { text: message }
  const failure = failures.find(([pattern]) => pattern.test(message))?.[1] ?? 'other'
  return { text: t(`gateways.failure.${failure}`), detail: message }
}

/** A fault's name. A newer server may report one that this page doesn't know. */
export function faultName(fault = ''): string {
  const { t, te } = i18n.global
  return t(te(`gateways.fault.${fault}`) ? `gateways.fault.${fault}` : 'gateways.faulty')
}
