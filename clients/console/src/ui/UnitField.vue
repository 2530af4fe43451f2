<script setup lang="ts">
import { computed, ref, useId, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { find } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'
import NameList from './NameList.vue'

/** A field for one unit, by name or number. */
const unit = defineModel<Num | undefined>()
/** book: also people who are only in the address book. own: only this site's people. */
const props = defineProps<{ book?: boolean; own?: boolean }>()
defineOptions({ inheritAttrs: false })
const { t } = useI18n()
const record = useRecord()
const session = useSession()
const id = useId()
const field = ref<HTMLInputElement>()
const labelOf = (n: Num | undefined) => (n ? `${record.nameOf(n)} ${n}` : '')
const text = ref(labelOf(unit.value))
const rows = computed(() => record.offeredUnits(props))
const found = computed(() => find(rows.value, text.value, session.site?.number ?? 0))
watch(unit, (n) => { if (n !== soleMatch()) text.value = labelOf(n) })
const soleMatch = (): Num | undefined => (found.value.length === 1 ? found.value[0].number : undefined)
function onInput(): void {
  unit.value = soleMatch()
  field.value?.setCustomValidity(text.value.trim() && !soleMatch()
    ? (found.value.length ? t('journal.several', { n: found.value.length }) : t('ui.nobody'))
    : '')
}
</script>

<template>
  <input ref="field" v-model="text" v-bind="$attrs" :list="id" @input="onInput" />
  <NameList :id="id" :typed="text" :rows="rows" :value="(u) => `${record.nameOf(u.number)} ${u.number}`" />
</template>
