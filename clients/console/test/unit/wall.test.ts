import { describe, expect, it } from 'vitest'
import type { Wall } from '../../src/video/wall'
import { mended, mendedPatrol, newWall, put, resize, show, turns } from '../../src/video/wall'

/** The sources in the visible cells; "!" marks a pinned one. */
const layout = (w: Wall) => w.cells.slice(0, w.size).map((c) => c.source + (c.pinned ? '!' : '')).join()

describe('the wall', () => {
  it("puts a chosen source into a free cell, or one that isn't pinned", () => {
    const w = newWall()
    for (const s of ['a', 'b', 'c', 'd']) put(w, s)
    expect(layout(w)).toBe('a!,b!,c!,d!')
    put(w, 'a')
    expect(layout(w)).toBe('a!,b!,c!,d!')
    w.cells[0].pinned = false
    put(w, 'e')
    expect(layout(w)).toBe('e!,b!,c!,d!')
    put(w, 'f')
    expect(layout(w)).toBe('e!,b!,c!,f!')
  })
  it('never shows a source twice, but swaps cells', () => {
    const w = newWall()
    for (const s of ['a', 'b', 'c']) put(w, s)
    put(w, 'a', 2)
    expect(layout(w)).toBe('c!,b!,a!,')
  })
  it('keeps pinned sources when it becomes smaller', () => {
    const w = newWall()
    resize(w, 9)
    put(w, 'a', 1)
    put(w, 'b', 7)
    put(w, 'c', 8)
    w.cells[1].pinned = false
    resize(w, 1)
    expect(layout(w)).toBe('b!')
    resize(w, 4)
    expect(layout(w)).toBe('b!,a,c!,')
    expect(w.cells.length).toBe(16)
  })
  it('repairs any stored wall', () => {
    expect(mended({ size: 5 as never, cells: [{ source: 3, pinned: 1 }] as never })).toEqual(newWall())
    expect(mendedPatrol({
      dwell: 7, rounds: [null, { name: 'x', sources: [] }, { sources: ['a'] }] as never,
    })).toEqual({ dwell: 10, rounds: [{ name: '', sources: ['a'] }] })
  })
})

describe('the patrol', () => {
  const patrol = { dwell: 10, rounds: [{ name: '河', sources: ['a', 'b', 'c'] }, { name: '桥', sources: ['x', 'off'] }] }
  it('divides rounds by the free cells, without offline sources', () => {
    expect(turns(patrol, 2, (s) => s !== 'off').map((t) => `${t.name}${t.part}/${t.parts} ${t.sources.join()}`)).toEqual(['河1/2 a,b', '河2/2 c', '桥1/1 x'])
    expect(turns(patrol, 0, () => true)).toEqual([])
  })
  it('leaves pinned sources, and keeps repeated ones in place', () => {
    const w = newWall()
    put(w, 'p', 1)
    show(w, ['a', 'b', 'c'])
    expect(layout(w)).toBe('a,p!,b,c')
    const b = w.cells[2]
    show(w, ['b', 'd'])
    expect(layout(w)).toBe('d,p!,b,')
    expect(w.cells[2]).toBe(b)
  })
})
