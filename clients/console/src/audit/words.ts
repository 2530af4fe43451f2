import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { stamp } from '../ui/time'
import type { Audit } from '../wire/types'

/** The kinds of actions to filter by, as the server expects them: action names or their first words. */
export const kinds = {
  login: 'login,logout,phone.login,mumble.login,tak.login,user.end_sessions',
  refused: 'refused,relay.refused,outbox.refused,tak.refuse',
  people: 'user,key,unit,phone,mumble,tak,extension,member,position,import,contact,contacts,roster,reach',
  groups: 'group,patch',
  calls: 'call,roll_call,conference,break_in,force_clear,monitor,radio',
  alerts: 'alert,matter,order,incident,report,notice,signoff,template,end_emergency,annotation',
  records: 'replay,download,export,object,record_pictures,keep_pictures,audit,timeline,track',
  cameras: 'steer,preset,stream_key,pictures,player_ticket,player_ticket_end',
  plans: 'plan,step,exercise,review,checkup',
  site: 'site,node,equipment,peer,message.refuted,partner,restore,layer,map,situation',
} as const

const { t, te } = i18n.global
const translateOr = (key: string, fallback: string): string => (te(key) ? t(key) : fallback)

/** One action changes passwords and second factors, and notes a used code. Its detail tells which. */
export const action = (a: Audit): string =>
  (a.action === 'user.secret' && a.detail ? detail(a) : translateOr(`action.${a.action.replaceAll('.', '_')}`, a.action))
export const result = (a: Audit): string => (a.result === 'ok' ? '' : translateOr(`reason.${a.result}`, a.result))

/** The person's name with the log-in name, since only the latter is unique. */
function withLogin(user: string, at = Infinity): string {
  if (user === '(unknown)') return t('security.unknown_user')
  const name = useRecord().personAt(user, at)
  return name === user ? user : `${name}（${user}）`
}
export const person = ({ by, at }: Audit): string =>
  (by === 'system' || by === 'operator' ? t(`audit.${by}`) : withLogin(by, at))

/** The origin of an action: an address, or the server's own command line. */
export function source(a: Audit): string {
  const node = /^control socket of (.+)$/.exec(a.from ?? '')
  const site = /^site (\d+)$/.exec(a.from ?? '')
  if (node) return t('audit.at_node', { node: node[1] })
  if (site) return t('audit.at_site', { site: site[1] })
  return a.from ?? ''
}

/** The object of an action. IDs are left out because they mean nothing to people; the export has them. */
export function target(a: Audit): string {
  if (a.target?.startsWith('/')) return a.target // a file's path
  // "PUT /api/v1/groups/10100/members" gives "groups" and "10100/members".
  const route = /^(?:GET|POST|PUT|PATCH|DELETE) \/api\/v1\/([\w-]+)(?:\/(\S*))?$/.exec(a.target ?? '')
  const subject = route ? translateOr(`audit.on.${route[1].replace('-', '_')}`, '') : ''
  const rest = (route ? route[2] : a.target) ?? ''
  return [subject, ...readable(rest).map((word, i) => withKind(a, word, i))].filter(Boolean).join(' ')
}

/** The auditor may not read the groups, and deleted ones have no name. The action tells that a number is a group's. */
function withKind(a: Audit, word: string, index: number): string {
  const isGroup = a.action === 'member.move' || (index === 0 && /^(group|member)\./.test(a.action))
  return isGroup && /^\d{5,9}$/.test(word) ? `${t('audit.on.groups')} ${word}` : word
}

/** Words in a target that tell the reader of the log nothing. */
const omittedWords = new Set(['site', 'token', 'version', 'true', 'false', 'join', 'press', 'release', 'me', 'password'])
/** Splits a target into words, drops hexadecimal IDs, and replaces dialling numbers with names. */
function readable(text: string): string[] {
  const parts = text.split(/[\s/,]+/).filter((p) => p && !omittedWords.has(p) && !/^(?:call:)?[\da-f]{32,}$/.test(p))
  return parts.map((p) => {
    if (/^phone\.\d/.test(p)) return withLogin(p)
    return /^\d{5,9}$/.test(p) ? useRecord().nameOf(Number(p)) : translateOr(`audit.part.${p}`, p)
  })
}

/** Translates one change, such as "roles: unit → commander" or "password reset". */
function change(text: string): string {
  const [what, ...rest] = text.split(': ')
  if (!/^[a-z ]+$/.test(what)) return text
  const section = { roles: 'role', rights: 'right', kind: 'kind' }[what]
  const values = rest.join(': ').replace(/[a-z_]+/g, (word) =>
    (section || word === 'true' || word === 'false' ? translateOr(`${section ?? 'changed'}.${word}`, word) : word))
  return `${translateOr(`changed.${what.replaceAll(' ', '_')}`, what)} ${values}`.trim()
}

/** The server's details, with times and counts in readable form. */
export function detail(a: Audit): string {
  const text = a.detail ?? ''
  if (a.action === 'member.move') return readable(text).join('、')
  if (a.action === 'site.line') return translateOr(`thin.move.${text}`, text)
  if (a.action === 'matter.pass') return text.split(' to ').map(withLogin).join(' → ')
  const more = /^and (\d+) times more within (\d+) s$/.exec(text)
  if (more) return t('audit.more', { n: more[1], s: more[2] })
  const times = /^from (\d+) to (\d+)/.exec(text)
  if (times) return `${stamp(Number(times[1]))} – ${stamp(Number(times[2]))}`
  if (text === 'from many addresses') return t('audit.many')
  if (/^\d{4}-\d\d-\d\dT[\d:]+Z$/.test(text)) return stamp(Date.parse(text)) // 2026-07-01T08:00:00Z
  const isIDOrFlag = /^([\da-f]{32,}|true|false)$/.test(text)
  if (isIDOrFlag) return ''
  return /^(user|key)\.|\.set$/.test(a.action) ? text.split('; ').map(change).join('；') : text
}
