/** Heartbeat intervals for an idle and for a hidden page: long enough for the phone's modem to sleep in between. */
export const IDLE_MS = 5000
export const HIDDEN_MS = 15000
/** Heartbeats stay fast for this long after speech, since a reply is likely. */
export const ACTIVE_AFTER_SPEECH_MS = 20000

/** The heartbeat interval to ask for. 0 is the server's fast default: a talker must notice a lost link at once. */
export const paceFor = (s: { talking: boolean; hidden: boolean; spokeAgo: number }): number => {
  if (s.talking || s.spokeAgo < ACTIVE_AFTER_SPEECH_MS) return 0
  return s.hidden ? HIDDEN_MS : IDLE_MS
}

/** The data-saving mode for speech. 'least' saves the most, and 'auto' follows the link's bandwidth. */
export type Thrift = 'auto' | 'thin' | 'least'
export const thrifts: Thrift[] = ['auto', 'thin', 'least']
export const LEAST_PACKET_MS = 120
const THIN_PACKET_MS = 60
/** Below this, speech would leave too little for anything else. */
const LEAST_BPS = 60e3

/** The speech per packet, in ms; 0 is the usual 20. Longer packets have less overhead, but add delay. */
export function packetFor(thrift: Thrift, link: { bps: number; thin: boolean }): number {
  if (thrift === 'least' || link.bps < LEAST_BPS) return LEAST_PACKET_MS
  return thrift === 'thin' || link.thin ? THIN_PACKET_MS : 0
}
