import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import type { Num } from '../wire/types'
import { useAccount } from './account'
import { useRadio } from './radio'

export type Tab = 'talk' | 'write' | 'team' | 'report' | 'more'

/** What the page shows: a tab, over it a conversation, and over that the camera. */
export const useView = defineStore('phone-view', () => {
  const radio = useRadio()
  const tab = ref<Tab>('talk')
  /** The open conversation: a group, a person or the duty room. */
  const chat = ref<Num>()
  const filming = ref(false)
  const sheet = ref<'' | 'box' | 'groups' | 'orders' | 'signoff'>('')
  const shown = computed(() => {
    if (filming.value) return 'film'
    return chat.value ? 'chat' : tab.value
  })
  const nested = computed(() => shown.value !== tab.value)

  function go(to: Tab): void { [tab.value, chat.value, filming.value] = [to, undefined, false] }
  function back(): void {
    if (filming.value) filming.value = false
    else chat.value = undefined
  }
  watch(() => useAccount().phone?.id, () => go('talk'))
  watch(chat, radio.lend, { flush: 'sync' })

  // Without an entry in the history, the phone's own back key would close the page.
  const isCovered = () => nested.value || !!sheet.value
  const addEntry = () => { if (isCovered() && history.state !== 'nested') history.pushState('nested', '') }
  watch(isCovered, addEntry)
  window.addEventListener('popstate', () => {
    if (sheet.value) sheet.value = ''
    else back()
    addEntry()
  })
  return { tab, chat, filming, sheet, shown, nested, go, back }
})
