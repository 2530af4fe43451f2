import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { parsePlace, places } from '../../src/input/place'
import { cleanName, code, compact, digits, fileName, telephone } from '../../src/input/text'

// The server's tests use the same table.
const cases = JSON.parse(readFileSync('../../fusion/input/testdata/cases.json', 'utf8')) as
  Record<'telephone' | 'number' | 'code' | 'compact' | 'name' | 'file', Record<string, string>> & { place: Record<string, [number, number] | null> }

describe('text as people type it', () => {
  const readers = { telephone, number: digits, code, compact, name: cleanName, file: (text: string) => fileName(text, 24) }
  for (const [kind, read] of Object.entries(readers)) {
    it.each(Object.entries(cases[kind as keyof typeof readers]))(`${kind}: %j is %j`, (text, want) => expect(read(text)).toBe(want))
  }
  it.each(Object.entries(cases.place))('place: %j', (text, want) => {
    const got = parsePlace(text)
    if (!want) return expect(got).toBeUndefined()
    expect(got!.lat).toBeCloseTo(want[0], 5)
    expect(got!.lon).toBeCloseTo(want[1], 5)
  })
  it('returns both orders of a pair far from China', () => {
    expect(places('51.5, 0.12')).toEqual([{ lat: 51.5, lon: 0.12 }, { lat: 0.12, lon: 51.5 }])
    for (const one of ['51.5N 0.12E', '87.6168,43.8256', '28.4, 120.7', '45, 151']) expect(places(one)).toHaveLength(1)
  })
})
