<script setup lang="ts">
import { computed, ref, watch, watchPostEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { moment } from '../input/moment'
import Icon from './Icon.vue'
import MonthSheet from './MonthSheet.vue'
import { day, now, toField } from './time'
import { toast } from './toast'

/** A date and a 24-hour time, typed or picked. Its value is that of a datetime-local field, with `seconds` if typed. */
defineOptions({ inheritAttrs: false })
const props = defineProps<{ seconds?: boolean }>()
const value = defineModel<string>({ default: '' })
const { t } = useI18n()
const text = ref('')
const field = ref<HTMLInputElement>()
const typed = computed(() => moment(text.value, day(now.value), props.seconds))
const wrong = computed(() => !!text.value.trim() && !typed.value)
const tidy = () => { text.value = value.value.replace('T', ' ') }
watch(value, () => { if (value.value !== typed.value) tidy() }, { immediate: true })
watchPostEffect(() => field.value?.setCustomValidity(wrong.value ? t('date.wrong') : ''))

/** Where the calendar is open. It is fixed to the window, since a dialog would cut it off. */
const sheetAt = ref<Record<string, string>>()
function openSheet(): void {
  const { left, top, bottom } = field.value!.getBoundingClientRect()
  const below = bottom < field.value!.ownerDocument.documentElement.clientHeight / 2
  sheetAt.value = {
    left: `min(${left}px, 100vw - 17rem)`,
    top: `${below ? bottom + 4 : top - 4}px`,
    transform: below ? '' : 'translateY(-100%)',
  }
}
const shown = computed(() => value.value || toField(now.value))
function set(to: string): void {
  value.value = to
  text.value = to.replace('T', ' ')
  sheetAt.value = undefined
}
function leave(): void {
  sheetAt.value = undefined
  if (wrong.value) toast(t('date.wrong'), 'error'); else tidy()
}
</script>

<template>
  <div class="date">
    <input
      ref="field" v-model="text" v-bind="$attrs" :placeholder="$t('date.hint')" :aria-invalid="wrong" autocomplete="off"
      maxlength="30" @input="value = typed; sheetAt = undefined" @click="openSheet" @blur="leave"
    />
    <Icon :name="wrong ? 'warn' : 'calendar'" :class="wrong ? 'bad' : 'dim'" />
    <div v-if="sheetAt" class="floating calendar" :style="sheetAt" @mousedown.prevent @click.prevent>
      <MonthSheet :day="shown.slice(0, 10)" @pick="set($event + shown.slice(10))" />
      <div class="row">
        <button type="button" class="small grow" @click="set(toField(now))">{{ $t('date.now') }}</button>
        <button type="button" class="small grow" @click="set('')">{{ $t('date.clear') }}</button>
      </div>
    </div>
  </div>
</template>

<style scoped>
.date { position: relative; display: inline-flex; align-items: center; min-width: 0; }
input { flex: 1; width: 11.5rem; min-width: 0; padding-right: 1.8rem; }
[aria-invalid=true] { border-color: var(--bad); }
.date > .icon { position: absolute; right: var(--space-2); pointer-events: none; }
.calendar { position: fixed; z-index: 40; width: 16rem; padding: var(--space-2); }
</style>
