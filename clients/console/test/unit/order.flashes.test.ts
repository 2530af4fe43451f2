import { createPinia, setActivePinia } from 'pinia'
import { expect, it, vi } from 'vitest'
import { effectScope, nextTick } from 'vue'
import { useFlashesAfter } from '../../src/groups/flashes'
import { useRecord } from '../../src/record/store'
import { useLink } from '../../src/session/link'
import type { Message, RollCall } from '../../src/wire/types'

it('keeps the flash messages after an order that the desk never loaded, or has dropped', async () => {
  setActivePinia(createPinia())
  const message = (id: string, at: number, precedence = 'flash') => ({ id, at, precedence, to: [11001] }) as Message
  const latest = { items: [message('chatter', 30, 'routine')], next: 'more' }
  const onlyFlashes = { items: [message('old', 20), message('before', 5)] }
  vi.stubGlobal('fetch', (url: string) =>
    Promise.resolve(new Response(JSON.stringify(url.includes('flash=1') ? onlyFlashes : latest))))
  useLink().up = true
  const [scope, { messages }] = [effectScope(), useRecord()]
  const flashes = scope.run(() => useFlashesAfter(() => ({ id: 'o', group: 11001, start: 10 }) as RollCall))!
  messages.set('new', message('new', 40))
  await nextTick()
  messages.clear()
  await vi.waitFor(() => expect(flashes.value.map((m) => m.id)).toEqual(['new', 'old']))
  scope.stop()
  vi.unstubAllGlobals()
})
