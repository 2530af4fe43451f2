<script setup lang="ts">
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { toast } from '../ui/toast'
import { get, put } from '../wire/http'
import type { CallPolicy, WarningRule } from '../wire/types'
import RuleTimes from './RuleTimes.vue'

/** Opens the editor of the rules by which later warnings and call lists call people. */
const MAX_RULES = 15
const { t } = useI18n()
const policy = ref<CallPolicy>()
const rows = ref<{ rule: WarningRule; duties: string }[]>([])
const open = () => attempt(async () => {
  policy.value = await get<CallPolicy>('/call-rules')
  rows.value = policy.value.rules.map((rule) => ({ rule, duties: rule.duties?.join('、') ?? '' }))
})
const add = () => rows.value.unshift({ rule: { ...policy.value!.lists, name: '', colours: ['yellow'] }, duties: '值班员' })
const raise = (i: number) => rows.value.splice(i - 1, 2, rows.value[i], rows.value[i - 1])
const words = (text: string) => text.replaceAll('＊', '*').split(/[\s、,，;；/]+/).filter(Boolean)
const save = (edited: boolean) => attempt(async () => {
  if (!edited && !await ask(t('roster.rules.reset_ask'), t('roster.rules.reset'))) return
  const rules = rows.value.map((row) => ({ ...row.rule, duties: words(row.duties) }))
  await put('/call-rules', edited ? { ...policy.value, edited, rules } : { revision: policy.value?.revision })
  policy.value = undefined
  toast(t('roster.rules.saved'))
})
</script>

<template>
  <button data-testid="rules-edit" @click="open">{{ $t('roster.rules.title') }}</button>
  <Modal v-if="policy" wide long :title="$t('roster.rules.title')" @close="policy = undefined">
    <form id="call-rules" class="col" @submit.prevent="save(true)">
      <p class="dim">{{ $t('roster.rules.hint') }}</p>
      <section v-for="(row, i) in rows" :key="i" class="panel col">
        <div class="row">
          <label class="field"><span>{{ $t('warnings.rules.name') }} {{ i + 1 }}</span>
            <input v-model.trim="row.rule.name" required maxlength="20" />
          </label>
          <label class="field grow"><span>{{ $t('roster.rules.duties') }}</span><input v-model="row.duties" /></label>
          <button type="button" class="small" :disabled="!i" @click="raise(i)">{{ $t('roster.rules.raise') }}</button>
          <button type="button" class="small" @click="rows.splice(i, 1)">{{ $t('ui.remove') }}</button>
        </div>
        <div class="row">
          <label v-for="c in ['red', 'orange', 'yellow', 'blue', 'unknown']" :key="c" class="inline">
            <input v-model="row.rule.colours" type="checkbox" :value="c" />{{ $t(`warnings.colour.${c}`) }}
          </label>
          <span class="grow"></span>
          <label class="inline">
            <input v-model="row.rule.confirm" type="checkbox" />{{ $t('roster.rules.confirm') }}
          </label>
        </div>
        <RuleTimes :model-value="row.rule" />
      </section>
      <section class="panel col"><b>{{ $t('roster.rules.lists') }}</b><RuleTimes v-model="policy.lists" /></section>
    </form>
    <template #actions>
      <button v-if="policy.edited" @click="save(false)">{{ $t('roster.rules.reset') }}</button>
      <button :disabled="rows.length >= MAX_RULES" @click="add">{{ $t('roster.rules.add') }}</button>
      <button class="primary" form="call-rules">{{ $t('ui.save') }}</button>
    </template>
  </Modal>
</template>
