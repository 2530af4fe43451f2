import { describe, expect, it } from 'vitest'
import type { NodeAnswer } from '../../src/equipment/rows'
import { rowsOf, testPlaces } from '../../src/equipment/rows'
import { mistakeOf, pairsText, readPairs } from '../../src/equipment/values'
import { explainWhy } from '../../src/gateways/why'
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
    ['setting_wrong', 'lead: at most 2s', 'lead'],
    ['setting_missing', 'peers.card: it must be filled in', 'peers'],
    ['equipment_wrong', 'leader: gone', ''],
  ])('finds the field of %s', (reason, detail, want) => {
    expect(mistakeOf(new WireError('bad_request', reason, detail), ['lead', 'peers']).key).toEqual(want)
  })

  it('tests an operator where it has failed, and a radio where it works', () => {
    const first = (test: EquipmentState['test']) => testPlaces(rowsOf([trunk], ['untried', 'faulty', 'works']
      .map((state) => node(state, { id: 'a', revision: 2, state, test })))[0])[0].node
    expect([first('text'), first('radio')]).toEqual(['faulty', 'works'])
  })

  it.each([
    'without pull or callback, no delivery report and no reply arrives', 'sms.example does not answer: EOF',
    "the card's level is unknown: set bits", "our sound isn't taken: check the sound card and play",
  ])('says in Chinese: %s', (why) => {
    expect(explainWhy(why)).toEqual({ text: expect.not.stringMatching(/[a-z]{3}/) as string })
  })

  it('reads pairs as people type them', () => {
    expect(pairsText(readPairs(' 1＝收到\r\n\nsign = a=b\n'))).toBe('1=收到\nsign=a=b')
  })
})
