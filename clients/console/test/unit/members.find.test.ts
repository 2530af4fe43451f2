import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { nextTick } from 'vue'
import MembersTab from '../../src/admin/MembersTab.vue'
import { useRecord } from '../../src/record/store'
import type { Group, Member, Unit } from '../../src/wire/types'
import { at, show } from './page'

it('finds a group’s member by name, also in the field that adds people', async () => {
  setActivePinia(createPinia())
  const record = useRecord()
  record.loadMembers = () => Promise.resolve()
  record.groups.set(10011, { number: 10011, name: '一队', kind: 'talk' } as Group)
  for (const [unit, name] of [[10301, '巡查员'], [10302, '电工']] as const) {
    record.units.set(unit, { number: unit, name, kind: 'person' } as Unit)
    record.members.set(`10011/${unit}`, { group: 10011, unit } as Member)
  }
  const hide = show(MembersTab)
  for (const field of ['member-find', 'picker-input']) {
    Object.assign(at(field), { value: '电工' }).dispatchEvent(new Event('input'))
  }
  await nextTick()
  expect(document.querySelector('tbody')?.textContent).toContain('电工')
  expect(document.body.textContent).not.toContain('巡查员')
  expect(document.body.textContent).toContain('已是本组成员：电工')
  hide()
})
