import { ref, watch } from 'vue'

const KEPT = 'guantong.tapped'
/** The talk key goes down with one touch and up with the next: for gloves, and for somebody who needs the hand. */
export const tapped = ref(localStorage.getItem(KEPT) === 'on')
watch(tapped, (on) => localStorage.setItem(KEPT, on ? 'on' : 'off'))
