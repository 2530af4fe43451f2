import { defineStore } from 'pinia'
import { ref } from 'vue'
import { WireError, get, put } from '../wire/http'
import type { PhoneTelephone } from '../wire/types'

/** The telephone by which the site reaches this phone's user while the screen is off. */
export const useTelephone = defineStore('telephone', () => {
  const rings = ref<PhoneTelephone>()
  const fault = ref('')
  async function load(): Promise<void> {
    rings.value = await get<PhoneTelephone>('/phones/telephone').catch(() => rings.value)
  }
  async function enter(number: string): Promise<void> {
    fault.value = ''
    try { rings.value = await put<PhoneTelephone>('/phones/telephone', { number }) } catch (err) {
      fault.value = err instanceof WireError ? err.reason : 'internal'
    }
  }
  return { rings, fault, load, enter }
})
