import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { nextTick } from 'vue'
import AlertStrip from '../../src/alerts/AlertStrip.vue'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { Alert, Me } from '../../src/wire/types'
import { at, show } from './page'

const dialog = () => document.querySelector('[role=dialog]')
let hide = () => undefined as void
beforeEach(() => { setActivePinia(createPinia()) })
afterEach(() => hide())

describe('the dialog that closes an alert', () => {
  const put = async (id: string, state: Alert['state']) => {
    useRecord().alerts.set(id, { id, unit: 10002, state, raised: 1, stage: 1 } as Alert)
    await nextTick()
  }
  beforeEach(async () => {
    useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere'] } as unknown as Me
    await put('a', 'acknowledged')
    hide = show(AlertStrip)
    at('alert-a-clear').click()
    await nextTick()
    expect(dialog()).not.toBeNull()
  })

  it("doesn't come back with the next alert", async () => {
    await put('a', 'cleared')
    await put('b', 'raised')
    expect(at('alert-b')).not.toBeNull()
    expect(dialog()).toBeNull()
  })
  it('stays when another alert comes, and ends when a colleague closes its own', async () => {
    await put('b', 'raised')
    expect(dialog()).not.toBeNull()
    await put('a', 'cleared')
    expect(dialog()).toBeNull()
  })
})
