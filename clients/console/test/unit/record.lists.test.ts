import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { useRecord } from '../../src/record/store'
import * as http from '../../src/wire/http'
import type { Message } from '../../src/wire/types'

it('keeps a message that a colleague reads while an older list is on its way', async () => {
  setActivePinia(createPinia())
  const record = useRecord()
  const plea = { id: 'plea', to: [10910], plea: {} } as Message
  const text = { id: 'text', to: [10910], text: '旧' } as Message
  record.messages.set(plea.id, plea).set(text.id, text)
  vi.spyOn(http, 'get').mockResolvedValue({ items: [plea, { ...text, text: '新' }] })
  const loading = record.loadMessages({ limit: 200 }, 200)
  record.messages.set(plea.id, { ...plea, plea: { read_by: 'wu' } })
  await loading
  expect([record.messages.get('plea')?.plea?.read_by, record.messages.get('text')?.text]).toEqual(['wu', '新'])
})
