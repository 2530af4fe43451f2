import type { Place } from './geo'

/**
 * A label. `wide` is the extent of its line or area in degrees: a shape that is small on screen isn't
 * labelled.
 */
export interface Name { at: Place; text: string; of: 'dot' | 'line' | 'area'; wide: number }
/** The content of a layer. Coordinates alternate between longitude and latitude (WGS 84). */
export interface Drawing { lines: Float64Array[]; areas: Float64Array[]; dots: Float64Array; names: Name[]; skipped: number }

const MAX_POINTS = 2_000_000
type Json = Record<string, unknown>
const isObject = (v: unknown): v is Json => typeof v === 'object' && v !== null && !Array.isArray(v)
function isLonLat(v: unknown): v is [number, number] {
  if (!Array.isArray(v) || typeof v[0] !== 'number' || typeof v[1] !== 'number') return false
  return Math.abs(v[0]) <= 180 && Math.abs(v[1]) <= 90
}

/**
 * The server writes names as `name`. Older layers use other keys, such as 地名 (place name) or mc (名称, name).
 */
const NAME_KEYS = ['name', 'name:zh', '名称', '地名', 'xzqmc', 'mc', 'title', '标题', 'label']
function nameOf(properties: unknown): string {
  if (!isObject(properties)) return ''
  if (typeof properties.name === 'string' && properties.name) return properties.name.slice(0, 40)
  const found = Object.entries(properties).filter(([k, v]) => typeof v === 'string' && v && NAME_KEYS.includes(k.trim().toLowerCase()))
  const rank = ([k]: [string, unknown]) => NAME_KEYS.indexOf(k.trim().toLowerCase())
  return String(found.sort((a, b) => rank(a) - rank(b))[0]?.[1] ?? '').slice(0, 40)
}

/** Reads GeoJSON (RFC 7946). Features that can't be drawn are counted and skipped. */
export function read(source: unknown): Drawing {
  const out: Drawing = { lines: [], areas: [], dots: new Float64Array(), names: [], skipped: 0 }
  const dots: number[] = []
  let points = 0

  function readPoints(v: unknown, least: number): Float64Array | undefined {
    if (!Array.isArray(v) || v.length < least || points + v.length > MAX_POINTS) { out.skipped++; return undefined }
    const flat = new Float64Array(2 * v.length)
    for (let i = 0; i < v.length; i++) {
      const c = v[i] as unknown
      if (!isLonLat(c)) {
        out.skipped++
        return undefined
      }
      flat[2 * i] = c[0]
      flat[2 * i + 1] = c[1]
    }
    points += v.length
    return flat
  }
  const list = (v: unknown): unknown[] => { if (Array.isArray(v)) return v; out.skipped++; return [] }
  /** Appends the valid lines of v to `to`, and returns them. */
  const addLines = (to: Float64Array[], v: unknown[]) => v.flatMap((x) => {
    const l = readPoints(x, 2)
    if (l) to.push(l)
    return l ? [l] : []
  })
  /** Adds the name to the widest of several lines or rings. */
  function addName(text: string, of: 'line' | 'area', all: Float64Array[]): void {
    if (!text || !all.length) return
    const extent = (b: Bounds) => b.e - b.w + b.n - b.s
    const boxes = all.map((line) => ({ line, ...boundsOf(line) })).sort((a, b) => extent(b) - extent(a))
    const { line, w, s, e, n } = boxes[0]
    const middle = 2 * Math.floor(line.length / 4) // each point takes two numbers
    const at = of === 'area' ? { lon: (w + e) / 2, lat: (s + n) / 2 } : { lon: line[middle], lat: line[middle + 1] }
    out.names.push({ at, text, of, wide: Math.max(e - w, n - s) })
  }
  function geometry(g: unknown, text: string, depth = 0): void {
    if (!isObject(g) || depth > 8) { out.skipped++; return }
    const c = g.coordinates
    switch (g.type) {
      case 'LineString': addName(text, 'line', addLines(out.lines, [c])); break
      case 'MultiLineString': addName(text, 'line', addLines(out.lines, list(c))); break
      // A polygon's first ring is its outline. The others are holes, which get no name.
      case 'Polygon': addName(text, 'area', addLines(out.areas, list(c)).slice(0, 1)); break
      case 'MultiPolygon': addName(text, 'area', list(c).flatMap((p) => addLines(out.areas, list(p)).slice(0, 1))); break
      case 'Point': case 'MultiPoint': {
        const l = readPoints(g.type === 'Point' ? [c] : c, 1) ?? []
        for (let i = 0; i < l.length; i += 2) {
          dots.push(l[i], l[i + 1])
          if (text) out.names.push({ at: { lon: l[i], lat: l[i + 1] }, text, of: 'dot', wide: 0 })
        }
        break
      }
      case 'GeometryCollection': list(g.geometries).forEach((x) => geometry(x, text, depth + 1)); break
      default: out.skipped++
    }
  }
  function feature(f: unknown): void {
    if (!isObject(f)) { out.skipped++; return }
    if (f.type === 'Feature') geometry(f.geometry, nameOf(f.properties)); else geometry(f, '')
  }
  if (isObject(source) && source.type === 'FeatureCollection') list(source.features).forEach(feature)
  else feature(source)
  out.dots = Float64Array.from(dots)
  return out
}

/** West, south, east and north, in degrees. */
export interface Bounds { w: number; s: number; e: number; n: number }
const bounds = new WeakMap<Float64Array, Bounds>()
export function boundsOf(l: Float64Array): Bounds {
  let b = bounds.get(l)
  if (b) return b
  b = { w: Infinity, s: Infinity, e: -Infinity, n: -Infinity }
  for (let i = 0; i < l.length; i += 2) {
    b.w = Math.min(b.w, l[i])
    b.e = Math.max(b.e, l[i])
    b.s = Math.min(b.s, l[i + 1])
    b.n = Math.max(b.n, l[i + 1])
  }
  bounds.set(l, b)
  return b
}

/** The two corners of a drawing's bounds; none if it is empty. */
export function corners(d: Drawing): Place[] {
  const all = [...d.lines, ...d.areas, d.dots].filter((l) => l.length).map(boundsOf)
  if (!all.length) return []
  const least = (f: (b: Bounds) => number) => all.reduce((m, b) => Math.min(m, f(b)), Infinity)
  const most = (f: (b: Bounds) => number) => all.reduce((m, b) => Math.max(m, f(b)), -Infinity)
  return [{ lat: least((b) => b.s), lon: least((b) => b.w) }, { lat: most((b) => b.n), lon: most((b) => b.e) }]
}
