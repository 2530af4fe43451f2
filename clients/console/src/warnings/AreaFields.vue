<script setup lang="ts">
import { computed, ref } from 'vue'
import AreaDialog from './AreaDialog.vue'
import { contains, distinctNames, levelOf, readCodes } from './division'
import type { Form } from './form'
import { placeOf } from './form'
import { useWarnings } from './store'

/** Chooses a warning's area: divisions by name or code, and shapes on the map. */
const form = defineModel<Form>({ required: true })
/** What is typed, and isn't a part of the area yet. */
const text = defineModel<string>('typed', { default: '' })
const warnings = useWarnings()
const MAX_OFFERED = 40
const drawing = ref(false)
const typed = computed(() => readCodes(text.value))
const onlyCodes = computed(() => typed.value.codes.length > 0 && !typed.value.wrong.length)
const shapeCount = computed(() => form.value.polygons.length + form.value.circles.length)
/** The divisions that match what is typed, or else those one level below the site's. */
const offered = computed(() => {
  const known = [...warnings.divisions.keys()].filter((c) => !form.value.divisions.includes(c))
  const word = text.value.trim()
  if (word) return known.filter((c) => warnings.nameOf(c).includes(word) || c.startsWith(word)).slice(0, MAX_OFFERED)
  // warnings.own is this site's division. A smaller level is a larger division.
  const below = known.filter((c) => c !== warnings.own && contains(warnings.own, c))
  const top = below.reduce((least, c) => Math.min(least, levelOf(c)), Infinity)
  return below.filter((c) => levelOf(c) === top).slice(0, MAX_OFFERED)
})
const label = computed(() => distinctNames([...warnings.divisions.keys()], warnings.nameOf))
function add(codes: string[]): void {
  form.value.divisions = [...new Set([...form.value.divisions, ...codes])]
  text.value = ''
}
function enter(e: KeyboardEvent): void {
  if (e.isComposing) return
  if (onlyCodes.value) add(typed.value.codes)
  else if (text.value.trim() && offered.value.length === 1) add(offered.value)
}
</script>

<template>
  <div class="field">
    <span>{{ $t('warnings.form.area') }}</span>
    <div class="row chosen">
      <span
        v-if="!form.divisions.length && !shapeCount" class="chip on"
      >{{ $t('warnings.form.whole') }} {{ warnings.own && warnings.nameOf(warnings.own) }}</span>
      <button
        v-for="c in form.divisions" :key="c" class="small on" :title="$t('ui.remove')" @click="form.divisions = form.divisions.filter((x) => x !== c)"
      >
        {{ label(c) }} ✕
      </button>
      <button v-if="shapeCount" class="small on" :title="$t('ui.remove')" @click="form.polygons = []; form.circles = []">
        {{ $t('warnings.form.shapes', { n: shapeCount }) }} ✕
      </button>
    </div>
    <div class="row">
      <input
        v-model="text" class="grow" :placeholder="$t('warnings.form.find_area')" :aria-label="$t('warnings.form.find_area')" data-testid="area-find"
        @keydown.enter.prevent="enter" @blur="onlyCodes && add(typed.codes)"
      />
      <button data-testid="area-draw" @click="drawing = true">{{ $t('warnings.form.draw') }}</button>
    </div>
    <!-- The field keeps the focus, so that a click adds the offered division and not the typed code. -->
    <div class="row offered" @mousedown.prevent>
      <button v-for="c in offered" :key="c" class="small" :data-testid="`area-${c}`" @click="add([c])">{{ label(c) }}</button>
    </div>
    <small v-if="typed.wrong.length && !offered.length" class="bad">{{ $t('warnings.form.no_area', { text: typed.wrong[0] }) }}</small>
  </div>
  <label class="field"><span>{{ $t('warnings.form.place') }}</span>
    <input v-model="form.place" :placeholder="placeOf(form, warnings.nameOf)" data-testid="area-name" />
  </label>
  <AreaDialog v-if="drawing" v-model="form" @close="drawing = false" />
</template>

<style scoped>.offered, .chosen { gap: .25rem; max-height: 4.2rem; overflow: auto; }</style>
