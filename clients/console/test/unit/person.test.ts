import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { linesOf } from '../../src/duty/lines'
import { messageRows } from '../../src/messages/table'
import EnrolledPhones from '../../src/phone/invite/EnrolledPhones.vue'
import { useInvitations } from '../../src/phone/invite/store'
import { useRecord } from '../../src/record/store'
import { question } from '../../src/ui/ask'
import type { EnrolledPhone, Message } from '../../src/wire/types'
import { at, show } from './page'

beforeEach(() => {
  setActivePinia(createPinia())
  useRecord().units.set(10500, { number: 10500, name: '王芳', kind: 'person', revision: 1 })
})
afterEach(() => { vi.unstubAllGlobals() })

it('names a sender as they were called at the time, in tables and in the duty log', () => {
  useRecord().pastNames.set(10500, { unit: 10500, names: [{ name: '王方', until: 2000 }] })
  const messages = [1999, 2000].map((time) =>
    ({ id: String(time), at: time, hlc: time, from: 10500, to: [10001], text: '到了', precedence: 'routine' }) as Message)
  expect(messageRows(messages).slice(1).map((row) => row[1])).toEqual(['王方', '王芳'])
  expect(linesOf({ messages }).map((l) => l.text.slice(0, 2))).toEqual(['王方', '王芳'])
})

it('revokes only the phone, and then offers its owner a code for a new one', async () => {
  let phone = { id: 'a', user: 'phone.500', unit: 10500, team: true, at: 1 } as EnrolledPhone
  const changes: string[] = []
  vi.stubGlobal('fetch', (url: string, init: { method: string; body?: string }) => {
    if (init.method !== 'GET') changes.push(`${init.method} ${url.replace(/^.*\/v1/, '')} ${init.body ?? ''}`.trim())
    if (init.method === 'DELETE') phone = { ...phone, revoked: 2, owner_stays: true }
    return Promise.resolve(new Response(JSON.stringify({ id: 'i', items: url.includes('/phones?') ? [phone] : [] })))
  })
  useInvitations().phones = [phone]
  const hide = show(EnrolledPhones)
  at('phone-revoke').click()
  await vi.waitFor(() => question.value!.answer(true))
  await vi.waitFor(() => at('phone-again').click())
  await vi.waitFor(() =>
    expect(changes).toEqual(['DELETE /phones/a', 'POST /phones/invitations {"people":[10500],"team":"王芳"}']))
  hide()
})
