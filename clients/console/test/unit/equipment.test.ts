import { describe, expect, it } from 'vitest'
import type { NodeAnswer } from '../../src/equipment/rows'
import { rowsOf } from '../../src/equipment/rows'
import { mistakeOf, pairsText, readPairs } from '../../src/equipment/values'
import { WireError } from '../../src/wire/http'
import type { Equipment, EquipmentState } from '../../src/wire/types'

const trunk = { id: 'a', form: 'telephone.trunks', name: 'pstn', revision: 2 } as Equipment
const node = (name: string, ...devices: Partial<EquipmentState>[]) => ({ node: name, devices }) as NodeAnswer
const words = (stored: Equipment[], nodes: NodeAnswer[]) =>
  rowsOf(stored, nodes).map((r) => `${r.name}: ${r.standings.map((s) => `${s.node} ${s.word}`).join(', ')}`)

describe('the page of devices', () => {
  it('is green only where this revision works', () => {
    const nodes = [
      node('1', { id: 'a', revision: 2, state: 'works' }), node('2', { id: 'a', revision: 1, state: 'works' }), { ...node('3'), away: 'gone' },
    ]
    expect(words([trunk], nodes)).toEqual(['pstn: 1 works, 2 pending, 3 unknown'])
    expect(words([{ ...trunk, node: '4' }], nodes)).toEqual(['pstn: 4 unknown'])
  })

  it('gives a device of several files one row', () => {
    const inFile = { form: 'sip_radios', name: '370M' }
    expect(words([], [node('1', { ...inFile, state: 'works' }), node('2', { ...inFile, state: 'untried' })])).toEqual(['370M: 1 works, 2 untried'])
  })

  it.each([
    ['setting_wrong', 'lead: at most 2s', { key: 'lead', detail: 'at most 2s' }],
    ['setting_missing', 'peers.card: it must be filled in', { key: 'peers', detail: '' }],
    ['equipment_wrong', 'leader: gone', { key: '', detail: 'leader: gone' }],
  ])('finds the field of %s', (reason, detail, want) => {
    expect(mistakeOf(new WireError('bad_request', reason, detail), ['lead', 'peers'])).toEqual(want)
  })

  it('reads pairs as people type them', () => {
    expect(pairsText(readPairs(' 1＝收到\r\n\nsign = a=b\n'))).toBe('1=收到\nsign=a=b')
  })
})
