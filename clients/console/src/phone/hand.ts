import { ref, watch } from 'vue'

const STORAGE_KEY = 'guantong.tapped'
/** Toggle mode: one tap presses the talk key and the next releases it. For users with gloves or busy hands. */
export const tapped = ref(localStorage.getItem(STORAGE_KEY) === 'on')
watch(tapped, (on) => localStorage.setItem(STORAGE_KEY, on ? 'on' : 'off'))
