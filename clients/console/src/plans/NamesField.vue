<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useRecord } from '../record/store'
import { useVideo } from '../video/store'
import { names } from './board'

/**
 * Edits a list of names as one line of text, with suggestions for the last name. `plain`: no suggestions.
 * `cameras`: suggest video sources. `own`: the plan's roles and groups, which are suggested too.
 */
const props = defineProps<{ label: string; required?: boolean; plain?: boolean; cameras?: boolean; own?: string[] }>()
const list = defineModel<string[]>()
const record = useRecord()
const video = useVideo()
const text = ref('')
const focused = ref(false)
const input = ref<HTMLInputElement>()
watch(list, (value = []) => { if (value.join() !== names(text.value).join()) text.value = value.join('、') }, { immediate: true })
watch(text, (value) => { if (names(value).join() !== (list.value ?? []).join()) list.value = names(value) })

watch(() => props.cameras, (on, _, cleanUp) => { if (on) cleanUp(video.follow()) }, { immediate: true })

/** The name being typed: the text after the last comma or semicolon, Latin or Chinese. */
const lastName = computed(() => /[^,，、;；]*$/.exec(text.value)![0])
const suggestions = computed(() => {
  if (!focused.value || props.plain) return []
  const site = props.cameras
    ? [...video.sources.values()]
    : [...record.groupList, ...record.positionList, ...(lastName.value.trim() ? record.everybody : [])]
  const known = [...(props.own ?? []), ...site.map((x) => x.name)]
  // After a complete name, the suggestions are for the next one.
  const word = known.includes(lastName.value.trim()) ? '' : lastName.value.trim()
  return [...new Set(known.filter((n) => n && n.includes(word) && !list.value?.includes(n)))].slice(0, 8)
})
function accept(name: string) {
  const replacesLast = name.includes(lastName.value.trim())
  const before = replacesLast ? text.value.slice(0, text.value.length - lastName.value.length) : `${text.value}、`
  text.value = `${before}${name}、`
  input.value?.focus()
}
</script>

<template>
  <div class="names">
    <label class="field">
      <span>{{ label }}</span>
      <input ref="input" v-model="text" :required="required" :placeholder="plain ? '' : $t('plans.to_hint')" @focus="focused = true" @blur="focused = false" />
    </label>
    <div v-if="suggestions.length" class="row offers">
      <button v-for="n in suggestions" :key="n" type="button" class="small" tabindex="-1" @mousedown.prevent @click="accept(n)">{{ n }}</button>
    </div>
  </div>
</template>

<style scoped>
.names { position: relative; } .field { grid-template-columns: minmax(0, 1fr); }
.offers { position: absolute; z-index: 2; gap: .3rem; padding: .3rem; background: var(--panel); border: 1px solid var(--line); border-radius: .4rem; }
</style>
