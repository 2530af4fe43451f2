import type { ID } from './types'

/**
 * A new request ID in hexadecimal. It becomes the ID of the created object. It has 8 random octets, the time in seconds
 * and zeros, like the server's `fusion.DatedID`, so that Beidou carries only half of it.
 */
export function newID(): ID {
  const octets = new Uint8Array(16)
  crypto.getRandomValues(octets.subarray(0, 8))
  new DataView(octets.buffer).setUint32(8, Date.now() / 1000)
  return Array.from(octets, (o) => o.toString(16).padStart(2, '0')).join('')
}
