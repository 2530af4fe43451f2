import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useSettings } from './settings'

/** The current theme, by the setting or by the system. style/base.css has the colours of both. */
export const useTheme = defineStore('theme', () => {
  const settings = useSettings()
  const system = window.matchMedia('(prefers-color-scheme: dark)')
  const prefersDark = ref(system.matches)
  system.addEventListener('change', () => { prefersDark.value = system.matches })
  const now = computed(() => (settings.theme === 'system' ? (prefersDark.value ? 'dark' : 'light') : settings.theme))
  watch(now, (v) => { document.documentElement.dataset.theme = v }, { immediate: true, flush: 'sync' })
  return { now }
})
