import { letters } from './letters'

/** A location in WGS 84 degrees. CGCS2000 differs by centimetres only. */
export interface Place { lat: number; lon: number }

const inChina = (p: Place) => p.lat >= 0 && p.lat <= 56 && p.lon >= 70 && p.lon <= 140
const valid = (p: Place) => Math.abs(p.lat) <= 90 && Math.abs(p.lon) <= 180

/**
 * Reads a pair of coordinates in any common notation and returns the possible locations, most likely first.
 * Without labels latitude comes first, unless only the other order lies near China. Far from China both
 * orders are possible.
 */
export function places(text: string): Place[] {
  const pair = text.length <= 200 ? splitPair(letters(text)) : undefined
  if (!pair) return []
  const [a, b] = pair
  const [x, y] = [degrees(a), degrees(b)]
  if (x === undefined || y === undefined) return []
  const sameAxis = !!a.label && isLatitude(a) === isLatitude(b)
  if (sameAxis) return []
  const [first, swapped] = [{ lat: x, lon: y }, { lat: y, lon: x }]
  if (a.label) return [isLatitude(a) ? first : swapped].filter(valid)
  const both = [first, swapped].filter(valid)
  const near = both.filter(inChina)
  return near.length ? near : both
}
export const parsePlace = (text: string): Place | undefined => places(text)[0]

/** Removes punctuation around a coordinate. */
const trim = (text: string) => text.replace(/^[ ,;:=.()[\]{}&/|]+|[ ,;:=.()[\]{}&/|]+$/g, '')

/**
 * Patterns for two coordinates (a, b) and their labels (la, lb), most reliable first. `letters` has reduced
 * the labels to N, S, E, W, A (latitude) or O (longitude), and the units to d, m, s.
 */
const pairPatterns = [
  /^(?<la>[NSEWAO])(?<a>[^NSEWAO]+)(?<lb>[NSEWAO])(?<b>[^NSEWAO]+)$/, // N28.4 E121.3
  /^(?<a>[^NSEWAO]+)(?<la>[NSEWAO])(?<b>[^NSEWAO]+)(?<lb>[NSEWAO])$/, // 28.4N 121.3E
  /^(?<a>[^,;/|]+)[,;/|](?<b>[^,;/|]+)$/, // 28.4,121.3
  /^(?<a>[^d]+d[^d]*[dms ])(?<b>-?[\d.]+ ?d[^d]*)$/, // 28d24m121d18m
  /^(?<a>\S+) (?<b>\S+)$/, // 28.4 121.3
  /^(?<a>\S+ \S+) (?<b>\S+ \S+)$/, // 28 24 121 18
  /^(?<a>\S+ \S+ \S+) (?<b>\S+ \S+ \S+)$/, // 28 24 01 121 18 30
]

interface Half { text: string; label?: string }
const isLatitude = (h: Half) => 'NSA'.includes(h.label ?? '')

function splitPair(text: string): [Half, Half] | undefined {
  for (const pattern of pairPatterns) {
    const found = pattern.exec(text)?.groups
    if (found) return [{ text: trim(found.a), label: found.la }, { text: trim(found.b), label: found.lb }]
  }
  return undefined
}

/** Reads degrees with optional minutes and seconds, separate or joined as GNSS receivers write them. */
function degrees(h: Half): number | undefined {
  const text = h.text.replace(/^([+-]?\d{1,3})[.,-](\d{1,2})[.,-](\d{1,2}(?:\.\d+)?)$/, '$1 $2 $3') // 28.24.01, 28-24-01
  // Sign, degrees, minutes, seconds: "-28.4", "28d24m01s", "28:24:01".
  const found = /^([+-]?)(\d+(?:\.\d+)?)(?:[d: ]+(\d+(?:\.\d+)?)(?:[m: ]+(\d+(?:\.\d+)?) ?s?)?m?)? ?d?$/.exec(text)
  if (!found) return undefined
  let [, minus, d, min, sec] = found
  // "2824.5" is 28° 24.5′ (groups 1 and 2), and "282401" is 28° 24′ 01″ (groups 3 to 5).
  const joined = min ? null : /^(\d{2,3})(\d{2}(?:\.\d+)?)$|^(\d{2,3})(\d\d)(\d\d(?:\.\d+)?)$/.exec(d)
  if (joined) [d, min, sec] = [joined[1] ?? joined[3], joined[2] ?? joined[4], joined[5]]
  if ((min && d.includes('.')) || (sec && min.includes('.'))) return undefined // only the last part may have decimals
  if (Number(min ?? 0) >= 60 || Number(sec ?? 0) >= 60) return undefined
  const value = Number(d) + Number(min ?? 0) / 60 + Number(sec ?? 0) / 3600
  return minus === '-' || h.label === 'S' || h.label === 'W' ? -value : value
}
