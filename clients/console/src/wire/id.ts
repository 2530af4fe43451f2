import type { ID } from './types'

/**
 * A new request ID in hexadecimal. It becomes the ID of the created object. It has 8 random octets, and the same again
 * XORed with the time in seconds, like the server's `fusion.DatedID`, so that Beidou carries only half of it.
 */
export function newID(): ID {
  const octets = new Uint8Array(16)
  octets.set(crypto.getRandomValues(octets.subarray(0, 8)), 8)
  const view = new DataView(octets.buffer)
  view.setUint32(8, view.getUint32(8) ^ (Date.now() / 1000))
  return Array.from(octets, (o) => o.toString(16).padStart(2, '0')).join('')
}
