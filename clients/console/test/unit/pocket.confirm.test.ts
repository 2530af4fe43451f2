import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import NoticeScreen from '../../src/phone/NoticeScreen.vue'
import { useOutbox } from '../../src/phone/outbox/store'
import { at, show } from './page'

it('sends the typed number with the confirmation, and never drops one that it cannot read', async () => {
  setActivePinia(createPinia())
  const write = vi.spyOn(useOutbox(), 'write').mockResolvedValue('id')
  const onDone = vi.fn()
  const notice = { id: 'n', kind: 'alert', colour: 'red', title: '台风红色预警', at: 1, answers: {} }
  const hide = show(NoticeScreen, { notice, asks: true, onDone })
  async function confirmWith(text: string): Promise<void> {
    Object.assign(at('answer-moved'), { value: text }).dispatchEvent(new Event('input'))
    await nextTick()
    at('confirm').click()
    await new Promise((settled) => setTimeout(settled))
  }
  await confirmWith('三十五')
  expect([write.mock.calls, onDone.mock.calls]).toEqual([[], []])
  await confirmWith('35')
  expect(write.mock.calls).toEqual([[{ kind: 'answer', notice: 'n', said: { moved: 35, whole: false } }]])
  expect(onDone).toHaveBeenCalledOnce()
  hide()
})
