import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { h, nextTick } from 'vue'
import { useMatterRows } from '../../src/matter/matters'
import { Held, listenKeys } from '../../src/floor/keys'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import { followCommands } from '../../src/ui/focus'
import Modal from '../../src/ui/Modal.vue'
import type { Alert, Me } from '../../src/wire/types'
import { at, show, showQueue } from './page'

const dialog = () => document.querySelector('[role=dialog]')
let hide = () => undefined as void
beforeEach(() => { setActivePinia(createPinia()) })
afterEach(() => hide())

describe('the dialog that closes an alert', () => {
  const setAlert = async (id: string, state: Alert['state']) => {
    useRecord().alerts.set(id, { id, unit: 10002, state, raised: 1, stage: 1 })
    await nextTick()
  }
  beforeEach(async () => {
    useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere'] } as unknown as Me
    await setAlert('a', 'acknowledged')
    hide = showQueue(useMatterRows)
    at('alert-a-clear').click()
    await nextTick()
    expect(dialog()).not.toBeNull()
  })

  it("doesn't come back with the next alert", async () => {
    await setAlert('a', 'cleared')
    await setAlert('b', 'raised')
    expect(at('alert-b')).not.toBeNull()
    expect(dialog()).toBeNull()
  })
  it('stays when another alert comes, and ends when a colleague closes its own', async () => {
    await setAlert('b', 'raised')
    expect(dialog()).not.toBeNull()
    await setAlert('a', 'cleared')
    expect(dialog()).toBeNull()
  })
})

describe('the talk key while a dialog is open', () => {
  let held: Held
  let stops: (() => void)[]
  const field = () => at('field') as HTMLInputElement
  const open = () => { hide = show(() => h(Modal, { title: '' }, () => h('input', { 'data-testid': 'field' }))) }
  function type(text: string) {
    field().value += text
    field().dispatchEvent(new Event('input', { bubbles: true }))
  }
  /** Presses the space bar, which types unless the page prevents it. Returns [talk key held, the field's text]. */
  function pressSpace(init: KeyboardEventInit = {}) {
    const e = new KeyboardEvent('keydown', { code: 'Space', bubbles: true, cancelable: true, ...init })
    if (field().dispatchEvent(e)) type(' ')
    return [held.has('key'), field().value]
  }
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['performance'] })
    held = new Held(() => undefined, () => undefined)
    stops = [followCommands(), listenKeys(held, () => 'Space', () => false)]
    document.body.click()
  })
  afterEach(() => { stops.forEach((stop) => stop()); vi.useRealTimers() })

  it('talks at once in the field that the dialog has focused', () => {
    open()
    expect(document.activeElement).toBe(field())
    expect(pressSpace()).toEqual([true, ''])
  })
  it('types with a tap once the user types, and talks when it is held', () => {
    open()
    type('a')
    expect(pressSpace()).toEqual([false, 'a '])
    expect(pressSpace()).toEqual([false, 'a  '])
    expect(pressSpace({ repeat: true })).toEqual([true, 'a '])
    expect(pressSpace({ repeat: true })).toEqual([true, 'a '])
  })
  it('belongs to the input method while that offers a choice', () => {
    open()
    type('a')
    pressSpace({ isComposing: true })
    expect(pressSpace({ repeat: true })[0]).toBe(false)
  })
  it('keeps the focus away from a dialog that nobody asked for', () => {
    vi.advanceTimersByTime(4000)
    open()
    expect(document.activeElement).toBe(document.body)
  })
})
