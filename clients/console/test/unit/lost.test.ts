import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it } from 'vitest'
import { nextTick } from 'vue'
import { useFloor } from '../../src/floor/store'
import { dropLostGroups } from '../../src/groups/lost'
import { useRecord } from '../../src/record/store'
import { toasts } from '../../src/ui/toast'
import type { Group } from '../../src/wire/types'

beforeEach(() => {
  setActivePinia(createPinia())
  toasts.length = 0
  useRecord().loaded = true
  for (const [number, name] of [[10001, '指挥一组'], [10002, '抢险']] as const) {
    useRecord().groups.set(number, { number, name } as Group)
    useFloor().change(String(number), { listen: true, selected: true })
  }
  dropLostGroups()
})
/** Refuses the second group. Returns the selected groups and the toasts' texts. */
async function refuse(cause: string) {
  useFloor().refused.set('10002', cause)
  await nextTick()
  return [useFloor().selected, toasts.map((t) => t.text)]
}

it('takes an ended group out of the selection, and names it', async () => {
  useRecord().groups.delete(10002)
  await nextTick()
  expect(await refuse('group_gone')).toEqual([['10001'], [expect.stringContaining('“抢险”已到期')]])
})
it('takes a group out of the selection when its user is shut out', async () => {
  expect(await refuse('not_a_member')).toEqual([['10001'], [expect.stringContaining('不在通话组“抢险”')]])
})
it('keeps a group whose refusal may pass', async () => {
  expect(await refuse('no_leader')).toEqual([['10001', '10002'], []])
})
