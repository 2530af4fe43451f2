import { reactive, ref } from 'vue'

/** What is typed in each group. A lost connection removes the picture with its forms, but must not take this. */
export const drafts = reactive<Record<string, string>>({})
/** Why a group's draft wasn't sent. */
export const failures = reactive<Record<string, string>>({})
export const writer = ref('')
/** The messages that were put away from the top of the page. */
export const seen = reactive(new Set<string>())
