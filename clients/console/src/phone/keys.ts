import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import { listenKeys } from '../floor/keys'
import { useFloor } from '../floor/store'
import { useSettings } from '../ui/settings'
import { followButton, followHeadset } from './buttons'

/** The talk keys besides the one on the screen: of a keyboard, a headset and a Bluetooth button. */
export const useKeys = defineStore('keys', () => {
  const floor = useFloor()
  const settings = useSettings()
  /** The next key that is pressed becomes the talk key. Many talk buttons are keyboards with one key. */
  const learning = ref(false)
  const button = ref<{ name: string; there: boolean }>()
  const stopHeadset = shallowRef<() => void>()
  let stopButton: (() => void) | undefined

  function listen(): void {
    listenKeys(floor.held, () => settings.pttKey, () => learning.value)
    window.addEventListener('keydown', (e) => {
      if (!learning.value) return
      learning.value = false
      if (['', 'Unidentified', 'Escape', 'Tab'].includes(e.code)) return
      e.preventDefault()
      settings.pttKey = e.code
    })
  }
  async function chooseButton(): Promise<void> {
    dropButton()
    stopButton = await followButton(floor.held, (name, there) => { button.value = { name, there } }).catch(() => undefined) // none was chosen
  }
  function dropButton(): void {
    stopButton?.()
    stopButton = button.value = undefined
  }
  function headset(on: boolean): void {
    stopHeadset.value?.()
    stopHeadset.value = on ? followHeadset(floor.held) : undefined
  }
  return { learning, button, stopHeadset, listen, chooseButton, dropButton, headset }
})
