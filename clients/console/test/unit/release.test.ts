import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import EmergencyButton from '../../src/floor/EmergencyButton.vue'
import { Held, listenKeys } from '../../src/floor/keys'
import { listenPedals } from '../../src/floor/pedal'
import PttBar from '../../src/floor/PttBar.vue'
import { useFloor } from '../../src/floor/store'
import { useLink } from '../../src/session/link'
import { useVoice } from '../../src/voice/store'
import { at, show } from './page'

/** The ways in which a key is released without the page's knowledge. */
describe('a talk key whose release is lost', () => {
  let released: boolean
  let held: Held
  let stop: () => void
  let code = 'Space'
  const key = (type: string, init: KeyboardEventInit, target: EventTarget = window) => {
    const e = new KeyboardEvent(type, { bubbles: true, cancelable: true, ...init })
    target.dispatchEvent(e)
    return e
  }
  beforeEach(() => {
    code = 'Space'
    released = true
    document.body.innerHTML = '<input id="field">'
    held = new Held(() => { released = false }, () => { released = true })
    stop = listenKeys(held, () => code, () => false)
  })
  afterEach(() => { stop(); vi.restoreAllMocks() })
  const press = () => { key('keydown', { code, key: ' ' }); expect(released).toBe(false) }

  it('is released with Command, because macOS reports no other key', () => {
    press()
    key('keydown', { code: 'MetaLeft', key: 'Meta', metaKey: true })
    expect(released).toBe(false) // it may still be held
    key('keyup', { code: 'MetaLeft', key: 'Meta' })
    expect(released).toBe(true)
  })
  it('is released when an input method takes over', () => {
    press()
    document.getElementById('field')!.dispatchEvent(new Event('compositionstart', { bubbles: true }))
    expect(released).toBe(true)
    press()
    key('keyup', { key: 'Process', isComposing: true })
    expect(released).toBe(true)
  })
  it('stays down for a foot switch during typing in Chinese', () => {
    code = 'F13'
    press()
    document.getElementById('field')!.dispatchEvent(new Event('compositionstart', { bubbles: true }))
    expect(released).toBe(false)
    key('keyup', { code, key: 'F13' })
    expect(released).toBe(true)
  })
  it.each(['blur', 'pagehide', 'beforeprint', 'contextmenu', 'dragstart'])('is released after %s', (type) => {
    press()
    window.dispatchEvent(new Event(type))
    expect(released).toBe(true)
  })
  it("is released when a field's pop-up list opens", () => {
    document.body.innerHTML = '<select id="s"><option id="o"></option></select><input id="t">'
    const click = (id: string) => document.getElementById(id)!.dispatchEvent(new MouseEvent('mousedown', { bubbles: true }))
    press()
    click('t')
    expect(released).toBe(false)
    click('s')
    expect(released).toBe(true)
  })
  it('is released at once before printing', () => {
    const tell = vi.fn()
    setActivePinia(createPinia())
    useLink().ask = () => new Promise(() => undefined)
    useLink().tell = tell
    useLink().up = useVoice().connected = true
    useVoice().mic = 'ready'
    useFloor().uses['10100'] = { listen: true, selected: true, volume: 1, side: 'both' }
    const stopFloor = listenKeys(useFloor().held, () => 'Space', () => false)
    useFloor().held.press('pedal')
    window.dispatchEvent(new Event('beforeprint'))
    expect(tell).toHaveBeenCalledWith('release', { talks: ['10100'] })
    stopFloor()
  })
  it('is released when the screen is locked', () => {
    press()
    vi.spyOn(document, 'visibilityState', 'get').mockReturnValue('hidden')
    document.dispatchEvent(new Event('visibilitychange'))
    expect(released).toBe(true)
  })
  it("doesn't type into a dialog that opens meanwhile", () => {
    press()
    const field = document.getElementById('field')!
    expect(key('keydown', { code, repeat: true }, field).defaultPrevented).toBe(true)
    expect(key('keyup', { code }, field).defaultPrevented).toBe(true)
    expect(released).toBe(true)
    expect(key('keydown', { code }, field).defaultPrevented).toBe(false)
  })
  it('types again after a missed release', () => {
    press()
    expect(key('keydown', { code }, document.getElementById('field')!).defaultPrevented).toBe(false)
    expect(released).toBe(true)
  })
  it('can be a modifier', () => {
    code = 'ControlRight'
    key('keydown', { code, key: 'Control', ctrlKey: true })
    expect(released).toBe(false)
    key('keyup', { code, key: 'Control' })
    expect(released).toBe(true)
  })
  it('is released with Command on buttons, too', () => {
    vi.useFakeTimers()
    setActivePinia(createPinia())
    const floor = useFloor()
    const stopFloor = listenKeys(floor.held, () => 'Space', () => false)
    let hide = show(PttBar)
    key('keydown', { code: 'Enter', key: 'Enter' }, at('ptt'))
    expect(floor.held.has('enter')).toBe(true)
    key('keyup', { code: 'MetaLeft', key: 'Meta' }, at('ptt'))
    expect(floor.held.has('enter')).toBe(false)
    hide()
    hide = show(EmergencyButton)
    key('keydown', { code: 'Enter', key: 'Enter' }, at('emergency'))
    key('keyup', { code: 'MetaLeft', key: 'Meta' }, at('emergency'))
    vi.advanceTimersByTime(3000)
    expect(at('emergency').className).not.toContain('holding')
    hide()
    stopFloor()
    vi.useRealTimers()
  })
})

describe('pedals', () => {
  const device = () => Object.assign(new EventTarget(), { opened: true, productName: 'p', open: () => Promise.resolve() })
  const sendReport = (d: EventTarget, bits: number) =>
    d.dispatchEvent(Object.assign(new Event('inputreport'), { data: new DataView(new Uint8Array([bits]).buffer) }))
  it('are released when unplugged, but not while another one is pressed', async () => {
    const [a, b] = [device(), device()]
    const hid = Object.assign(new EventTarget(), { getDevices: () => Promise.resolve([a, b]) })
    vi.stubGlobal('navigator', { hid })
    const released = vi.fn()
    const stop = await listenPedals(new Held(() => undefined, released), () => undefined)
    sendReport(a, 1); sendReport(b, 1)
    const unplug = (d: EventTarget) => hid.dispatchEvent(Object.assign(new Event('disconnect'), { device: d }))
    unplug(a)
    expect(released).not.toHaveBeenCalled()
    unplug(b)
    expect(released).toHaveBeenCalledTimes(1)
    stop()
    vi.unstubAllGlobals()
  })
})
