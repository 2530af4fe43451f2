import { describe, expect, it, test } from 'vitest'
import { read } from '../../src/map/drawing'
import { around, clusters, distance, place, round125, spot, way, wind } from '../../src/map/geo'
import { names } from '../../src/map/labels'

const wenzhou = { lat: 28.0, lon: 120.7 }
test('distance and bearing match the real ones', () => {
  const north = way(wenzhou, { lat: 29, lon: 120.7 })
  expect(north.metres).toBeCloseTo(111195, -2)
  expect(north.bearing).toBeCloseTo(0, 5)
  expect(way({ lat: 39.9042, lon: 116.4074 }, { lat: 31.2304, lon: 121.4737 }).metres / 1000).toBeCloseTo(1067, -1) // Beijing – Shanghai
  expect(way(wenzhou, { lat: 28, lon: 120.6 }).bearing).toBeCloseTo(270, 0)
  // wind gives the compass point, from 0 (north) to 7 (north-west).
  expect([0, 44, 181, 338, 359].map(wind)).toEqual([0, 1, 4, 0, 0])
  expect([7.4, 243, 999, 1240, 9960, 34567].map(distance)).toEqual(['7 m', '240 m', '1000 m', '1.2 km', '10 km', '35 km'])
})

test('a frame shows all positions, and converts spots back to them', () => {
  const list = [wenzhou, { lat: 28.48, lon: 120.66 }, { lat: 28.4, lon: 120.73 }]
  const f = around(list, 900, 500)
  for (const p of list) {
    const s = spot(f, p)
    expect(s.x > 60 && s.x < 840 && s.y > 40 && s.y < 460).toBe(true)
    expect(way(p, place(f, s)).metres).toBeLessThan(0.01)
  }
  expect([0.7, 1, 4.9, 5, 99].map(round125)).toEqual([0.5, 1, 2, 5, 50])
})

test('marks never overlap, none is lost, and the heaviest stays in place', () => {
  let seed = 7
  const random = () => (seed = (seed * 16807) % 2147483647) / 2147483647
  for (let round = 0; round < 50; round++) {
    const marks = Array.from({ length: 60 }, (_, i) => ({ at: { x: random() * 400, y: random() * 300 }, weight: random(), of: i }))
    const found = clusters(marks, 36)
    expect(found.flatMap((c) => c.of).sort((a, b) => a - b)).toEqual(marks.map((m) => m.of))
    expect(found.some((a, i) => found.slice(i + 1).some((b) => Math.hypot(a.at.x - b.at.x, a.at.y - b.at.y) < 36))).toBe(false)
    const heaviest = marks.reduce((a, b) => (a.weight > b.weight ? a : b))
    expect(found.some((c) => c.at === heaviest.at && c.of[0] === heaviest.of)).toBe(true)
    const boxes = names(found.map((c) => ({ at: c.at, w: 60 })), 14, 18).filter((b) => !!b)
    expect(boxes.some((a, i) => boxes.slice(i + 1).some((b) => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h))).toBe(false)
  }
})

it('keeps names on the map and clear of its controls', () => {
  const room = { width: 400, height: 300, covered: [{ x: 350, y: 0, w: 50, h: 150 }] }
  const leftOf = (x: number, y: number, forced = false) => names([{ at: { x, y }, w: 60, forced }], 10, 18, room)[0]?.x
  expect(leftOf(300, 200)).toBe(312)
  expect(leftOf(300, 100)).toBe(228) // beside the tool bar
  expect(leftOf(380, 200)).toBe(308) // at the edge
  expect([leftOf(380, 50), leftOf(380, 50, true)]).toEqual([undefined, 308]) // under the tool bar
})

describe('a drawing', () => {
  const ring = [[120, 28], [121, 28], [121, 29], [120, 28]]
  it('is read as far as it is valid', () => {
    const d = read({ type: 'FeatureCollection', features: [
      { type: 'Feature', properties: { 名称: '岩坦镇' }, geometry: { type: 'Point', coordinates: [120.6, 28.4] } },
      { type: 'Feature', geometry: { type: 'MultiPolygon', coordinates: [[ring, ring], [ring]] } },
      { type: 'Feature', geometry: { type: 'GeometryCollection', geometries: [{ type: 'LineString', coordinates: ring }] } },
      { type: 'Feature', geometry: null }, { type: 'Feature', geometry: { type: 'LineString', coordinates: [[1, 2], ['x', 3]] } },
      { type: 'Feature', geometry: { type: 'Polygon', coordinates: 7 } }, 5,
      { type: 'Feature', geometry: { type: 'LineString', coordinates: [[500, 2], [3, 4]] } },
    ] })
    expect([d.lines.length, d.areas.length, d.names[0]?.text, d.skipped]).toEqual([1, 3, '岩坦镇', 5])
  })
  it('never throws, whatever the input', () => {
    for (const v of [null, 1, 'x', [], {}, { type: 'FeatureCollection' }, { type: 'Polygon' }]) expect(read(v).lines).toEqual([])
  })
})
