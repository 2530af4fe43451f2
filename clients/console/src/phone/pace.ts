/** An idle phone is told so seldom that the server lives: its radio can sleep in between. */
export const IDLE_MS = 5000
export const HIDDEN_MS = 15000
/** After the last word a conversation goes on, mostly. */
const CALM_MS = 20000

/** How often the server has to speak, 0 for as often as it likes: who talks must learn at once that nobody hears it. */
export const paceFor = (s: { talking: boolean; hidden: boolean; spokeAgo: number }): number =>
  s.talking || s.spokeAgo < CALM_MS ? 0 : s.hidden ? HIDDEN_MS : IDLE_MS

/** How much speech may cost. auto follows the link. */
export type Thrift = 'auto' | 'thin' | 'least'
export const thrifts: Thrift[] = ['auto', 'thin', 'least']
export const LEAST_PACKET_MS = 120
const THIN_PACKET_MS = 60
/** Below this, speech would leave too little for anything else. */
const LEAST_BPS = 60e3

/** How much speech goes into a packet, in ms; 0 is the usual 20. Longer packets cost less, and come later. */
export function packetFor(thrift: Thrift, link: { bps: number; thin: boolean }): number {
  if (thrift === 'least' || link.bps < LEAST_BPS) return LEAST_PACKET_MS
  return thrift === 'thin' || link.thin ? THIN_PACKET_MS : 0
}
