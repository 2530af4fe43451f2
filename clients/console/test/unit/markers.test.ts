import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import type { Frame } from '../../src/map/geo'
import type { Marker } from '../../src/map/marker'
import MarkerLayer from '../../src/map/MarkerLayer.vue'
import { show } from './page'

it.each([[4, 'BUTTON'], [5, 'SPAN']])('lets a crowd take clicks only beside few untaken alerts: %d', (alerts, tag) => {
  setActivePinia(createPinia())
  const marker = (id: string, kind: Marker['kind'], east: number): Marker =>
    ({ id, kind, name: id, icon: 'siren', colour: 'red', at: { lat: 28, lon: 119 + east / 50 } })
  const markers = [marker('a', 'person', -2), marker('b', 'person', -2),
    ...Array.from({ length: alerts }, (_, i) => marker(`sos${i}`, 'alert', i))]
  const frame: Frame = { centre: { lat: 28, lon: 119 }, zoom: 13, width: 2000, height: 800 }
  const hide = show(MarkerLayer, { frame, em: 16, markers })
  expect(document.querySelector('[data-count="2"]')!.tagName).toBe(tag)
  expect(document.querySelectorAll('button.untaken').length).toBe(alerts)
  hide()
})
