import type { Place } from '../input/place'

export type { Place }

const EARTH_RADIUS = 6371008.8 // mean radius, m
const rad = (d: number) => (d * Math.PI) / 180
const deg = (r: number) => (r * 180) / Math.PI

/** The distance in metres along the ground, and the initial bearing in degrees from true north. */
export function way(a: Place, b: Place): { metres: number; bearing: number } {
  const [p, q, d] = [rad(a.lat), rad(b.lat), rad(b.lon - a.lon)]
  const h = Math.sin((q - p) / 2) ** 2 + Math.cos(p) * Math.cos(q) * Math.sin(d / 2) ** 2 // haversine formula
  const bearing = deg(Math.atan2(Math.sin(d) * Math.cos(q), Math.cos(p) * Math.sin(q) - Math.sin(p) * Math.cos(q) * Math.cos(d)))
  return { metres: 2 * EARTH_RADIUS * Math.asin(Math.min(1, Math.sqrt(h))), bearing: (bearing + 360) % 360 }
}

/** The nearest of eight compass directions, clockwise from 0 for north, as used over radio. */
export const wind = (bearing: number): number => Math.round(bearing / 45) % 8

/** A distance in readable form: 85 m, 1.2 km, 34 km. */
export function distance(m: number): string {
  if (m < 1000) return `${m < 100 ? Math.round(m) : Math.round(m / 10) * 10} m`
  return `${m < 9950 ? (m / 1000).toFixed(1) : Math.round(m / 1000)} km`
}

/** The largest value of 1, 2 or 5 × 10ⁿ up to `most`, for grids, scales and rings. */
export function round125(most: number): number {
  const ten = 10 ** Math.floor(Math.log10(most))
  if (most / ten >= 5) return ten * 5
  return ten * (most / ten >= 2 ? 2 : 1)
}

/** The visible part of the ground, treated as flat, which suffices for a province. scale: m per pixel. */
export interface Frame { centre: Place; scale: number; width: number; height: number }
/** A point on the screen, in pixels from the top left. */
export interface Spot { x: number; y: number }

const perDegree = rad(1) * EARTH_RADIUS // metres per degree of latitude
/** Projects a location onto the screen. */
export function spot(f: Frame, p: Place): Spot {
  return {
    x: f.width / 2 + ((p.lon - f.centre.lon) * perDegree * Math.cos(rad(f.centre.lat))) / f.scale,
    y: f.height / 2 - ((p.lat - f.centre.lat) * perDegree) / f.scale,
  }
}
/** The location under a point on the screen: the inverse of spot(). */
export function place(f: Frame, s: Spot): Place {
  return {
    lat: f.centre.lat + ((f.height / 2 - s.y) * f.scale) / perDegree,
    lon: f.centre.lon + ((s.x - f.width / 2) * f.scale) / (perDegree * Math.cos(rad(f.centre.lat))),
  }
}

export const SCALES = { least: 0.25, most: 6000 } // m for a pixel
/** The frame that shows all locations, with a margin. Without any it is centred on China. */
export function around(places: Place[], width: number, height: number): Frame {
  if (!places.length) return { centre: { lat: 35, lon: 105 }, scale: SCALES.most, width, height }
  const south = Math.min(...places.map((p) => p.lat))
  const north = Math.max(...places.map((p) => p.lat))
  const west = Math.min(...places.map((p) => p.lon))
  const east = Math.max(...places.map((p) => p.lon))
  const centre = { lat: (south + north) / 2, lon: (west + east) / 2 }
  const metresHigh = (north - south) * perDegree
  const metresWide = (east - west) * perDegree * Math.cos(rad(centre.lat))
  const insideMargins = { height: Math.max(60, height - 130), width: Math.max(60, width - 260) } // pixels
  const need = Math.max(metresHigh / insideMargins.height, metresWide / insideMargins.width)
  return { centre, scale: Math.min(SCALES.most, Math.max(2, need)), width, height }
}

/** The visible lines of a grid of degrees, at least `apart` pixels from each other. */
export function grid(f: Frame, apart: number): { lats: number[]; lons: number[]; digits: number } {
  const least = (apart * f.scale) / perDegree
  const step = 1 / round125(1 / least) // inverting twice rounds up instead of down
  const digits = Math.max(0, Math.ceil(-Math.log10(step) - 1e-9)) // 1e-9 absorbs rounding errors
  const [a, b] = [place(f, { x: 0, y: f.height }), place(f, { x: f.width, y: 0 })]
  const lines = (from: number, to: number) => {
    const first = Math.ceil(from / step)
    const length = Math.max(0, Math.floor(to / step) - first + 1)
    return Array.from({ length }, (_, i) => Number(((first + i) * step).toFixed(digits)))
  }
  return { lats: lines(a.lat, b.lat), lons: lines(a.lon, b.lon), digits }
}

/** A point on the screen. The heaviest of several merged points names the mark. */
export interface Mark<T> { at: Spot; weight: number; of: T }
export interface Cluster<T> { at: Spot; of: T[] }

/** Merges points until no two marks are closer than `apart` pixels. The heaviest stays in place. */
export function clusters<T>(marks: Mark<T>[], apart: number): Cluster<T>[] {
  const out: Cluster<T>[] = []
  const cells = new Map<number, Cluster<T>[]>() // grid squares of width `apart`, so that only neighbouring squares are searched
  const cellKey = (x: number, y: number) => x * 1e6 + y
  for (const m of [...marks].sort((a, b) => b.weight - a.weight)) {
    const [x, y] = [Math.floor(m.at.x / apart), Math.floor(m.at.y / apart)]
    let near: Cluster<T> | undefined
    let least = apart ** 2
    for (let i = 0; i < 9; i++) { // this square and its eight neighbours
      for (const c of cells.get(cellKey(x - 1 + (i % 3), y - 1 + Math.floor(i / 3))) ?? []) {
        const d = (c.at.x - m.at.x) ** 2 + (c.at.y - m.at.y) ** 2
        if (d < least) [near, least] = [c, d]
      }
    }
    if (near) { near.of.push(m.of); continue }
    const c = { at: m.at, of: [m.of] }
    out.push(c)
    const here = cells.get(cellKey(x, y))
    if (here) here.push(c); else cells.set(cellKey(x, y), [c])
  }
  return out
}
