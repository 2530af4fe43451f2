import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import type { Place } from '../map/geo'
import { way } from '../map/geo'
import { useOutbox } from './outbox/store'

export interface Here extends Place { accuracy: number; at: number }
const MOVED_M = 25
const OFTEN_MS = 20000
/** Somebody who stands still is known to be there. */
const STILL_MS = 5 * 60000

/** Whether a position is worth sending: somebody has moved by more than the phone errs, or is still there. */
export function tells(last: Here | undefined, now: Here): boolean {
  if (!last) return true
  const age = now.at - last.at
  const moved = way(last, now).metres > Math.max(MOVED_M, Math.min(now.accuracy, 200))
  return age >= STILL_MS || (age >= OFTEN_MS && (moved || now.accuracy < last.accuracy / 3))
}

/** Where this phone is, while its page is open and its user allows it. */
export const usePlace = defineStore('place', () => {
  const outbox = useOutbox()
  const here = ref<Here>()
  const fault = ref<'' | 'denied' | 'unknown'>('')
  const on = ref(localStorage.getItem('guantong.place') !== 'off')
  let sent: Here | undefined
  let watching: number | undefined

  function begin(): void {
    if (!on.value || watching !== undefined || !navigator.geolocation || !window.isSecureContext) return
    watching = navigator.geolocation.watchPosition(({ coords, timestamp }) => {
      fault.value = ''
      here.value = { lat: coords.latitude, lon: coords.longitude, accuracy: Math.round(coords.accuracy), at: Math.min(timestamp, Date.now()) }
      if (!tells(sent, here.value)) return
      sent = here.value
      void outbox.write({ kind: 'fix', lat: sent.lat, lon: sent.lon, accuracy_m: sent.accuracy, at: sent.at }).catch(() => undefined)
    }, (err) => { fault.value = err.code === err.PERMISSION_DENIED ? 'denied' : 'unknown' }, { enableHighAccuracy: true, maximumAge: 10000, timeout: 60000 })
  }
  function end(): void {
    if (watching !== undefined) navigator.geolocation.clearWatch(watching)
    watching = sent = undefined
  }
  function turn(to: boolean): void {
    on.value = to
    localStorage.setItem('guantong.place', to ? 'on' : 'off')
    if (to) begin()
    else { end(); here.value = undefined }
  }
  /** The place for an alert or a report, if it is of now. */
  const fresh = computed(() => (here.value && Date.now() - here.value.at < 10 * 60000 ? here.value : undefined))
  return { here, fresh, fault, on, begin, end, turn }
})
