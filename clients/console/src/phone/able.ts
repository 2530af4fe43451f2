import { defineStore } from 'pinia'
import { computed } from 'vue'
import { useVoice } from '../voice/store'
import { awakePossible } from './awake'
import { limits } from './limits'
import { useOutbox } from './outbox/store'
import { usePlace } from './place'

/** What this phone and its browser can do. */
export const useAble = defineStore('able', () => {
  const voice = useVoice()
  const place = usePlace()
  const outbox = useOutbox()
  const iphone = /iPhone|iPad/.test(navigator.userAgent)
  const installed = matchMedia('(display-mode: standalone)').matches
  const list = computed(() => limits({
    secure: voice.secure, mic: voice.mic, media: typeof RTCPeerConnection !== 'undefined', storage: outbox.lasting, iphone, installed, awake: awakePossible(),
    place: place.fault,
  }))
  return { limits: list }
})
