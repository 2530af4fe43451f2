import { expect, it } from 'vitest'
import type { Choice } from '../../src/groups/shown'
import { shown } from '../../src/groups/shown'
import type { Group } from '../../src/wire/types'

const groups = Array.from({ length: 500 }, (_, i) => ({ number: 10001 + i, name: `堤防 ${i + 1} 组` }) as Group)
const choice: Choice = {
  text: '', site: 1, shelf: '', favourites: [10300], folders: [{ name: '北片', groups: [10002, 10003, 10400] }], heard: (n) => n === 10003 || n === 10004,
  alwaysShown: () => false,
}
/** The numbers of the groups shown: [those listened to, the others]. */
const found = (more: Partial<Choice>) => {
  const { heard, others } = shown(groups, { ...choice, ...more })
  return [heard, others].map((l) => l.map((g) => g.number))
}

it('shows all groups, heard ones and favourites first', () => {
  const [heard, others] = found({})
  expect([heard, others.length, others[0]]).toEqual([[10003, 10004], 498, 10300])
})
it('finds by name and by short number, within a folder', () => {
  expect(found({ text: '堤防 77' })).toEqual([[], [10077]])
  expect(found({ text: '0400' })).toEqual([[], [10400]])
  expect(found({ shelf: '/北片' })).toEqual([[10003], [10002, 10400]])
  expect(found({ shelf: '/北片', text: '0400' })).toEqual([[], [10400]])
  expect(found({ shelf: 'favourites' })).toEqual([[], [10300]])
  expect(found({ shelf: 'heard' })).toEqual([[10003, 10004], []])
})
it('never hides a group in which somebody talks', () => {
  expect(found({ text: '0400', alwaysShown: (n) => n === 10004 })).toEqual([[10004], [10400]])
})
