import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import type { Found } from '../lookup/lookup'
import { useMessages } from '../messages/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { activeWindow, view } from '../ui/view'
import type { Num } from '../wire/types'

export const CARD_REM = 23

/** The card that is open: a person's, a duty room's, or a group's history. */
export const useCard = defineStore('card', () => {
  const number = ref<Num>()
  /** A person of a site below, who may have no number. */
  const found = shallowRef<Found>()
  /** Identifies the open card. It is undefined if none is open. */
  const key = computed(() => (found.value ? JSON.stringify(found.value) : number.value))
  const part = ref<'facts' | 'history' | 'pictures'>('facts')
  /** A card opens in the window where it was asked for. */
  const host = shallowRef<Window>()
  function open(n: Num, at: typeof part.value = 'facts'): void {
    number.value = useRecord().currentNumber(n)
    found.value = undefined
    part.value = at
    host.value = activeWindow()
  }
  function openFound(person: Found): void {
    number.value = undefined
    found.value = person
    part.value = 'facts'
    host.value = activeWindow()
  }
  function write(n: Num): void { open(n, 'history'); useMessages().cursorTo = n }
  function close(): void { number.value = undefined; found.value = undefined }
  watch(() => number.value && useRecord().currentNumber(number.value), (n) => { number.value = n }, { flush: 'sync' })
  watch(view, close, { flush: 'sync' })
  useSession().whenOther(close)
  return { number, found, key, part, host, open, openFound, write, close }
})
