<script setup lang="ts">
import { computed, reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import { useDuty } from '../duty/store'
import MarkerSign from '../map/MarkerSign.vue'
import { useTools } from '../map/tools/store'
import { markedTitle } from '../plans/marked'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { useVideo } from '../video/store'
import { del, put } from '../wire/http'
import { newID } from '../wire/id'
import type { Annotation } from '../wire/types'
import { useAnnotations } from './store'
import { colours, symbols } from './points'
import UnsharedLine from './UnsharedLine.vue'

/** Names and saves what was drawn, or changes an annotation that was clicked. */
const props = defineProps<{ kind: Annotation['kind'] }>()
const [tools, annotations, session, sites] = [useTools(), useAnnotations(), useSession(), useSites()]
const [duty, video] = [useDuty(), useVideo()]
const { t } = useI18n()
const { edited } = tools
const id = edited?.id ?? newID()
const form = reactive({
  text: edited?.text ?? '', symbol: edited?.symbol, colour: edited?.colour ?? 'red', about: edited?.about ?? '',
  danger: edited?.danger,
})

/** The things that have no coordinates of their own, as [key, name] by kind. */
const pinnable = computed(() => ({
  incident: duty.open.map((x) => [x.id, markedTitle(x)]),
  site: [[session.site?.number, session.site?.name], ...[...sites.names].filter(([n]) => n !== session.site?.number)],
  camera: [...video.sources.values()].filter((s) => s.kind === 'fixed' || !s.unit).map((s) => [s.id, s.name]),
}))

/** What a point stands for: a symbol, or one of those things. */
const subject = computed({
  get: () => form.about || (form.symbol ?? ''),
  set(value: string) {
    form.symbol = value in symbols ? value as keyof typeof symbols : undefined
    form.about = form.symbol ? '' : value
  },
})

const save = () => attempt(async () => {
  const target = edited ? id : annotations.pins.get(form.about)?.id ?? id // a thing that has a pin is moved
  tools.edit(await put<Annotation>(`/annotations/${target}`, { ...form, kind: props.kind, points: tools.points }))
})
const remove = () => attempt(async () => {
  if (!(await ask(t('annotations.remove_sure'), t('ui.delete'), true))) return
  await del(`/annotations/${id}`)
  tools.close()
})
</script>

<template>
  <small v-if="edited" class="dim" data-testid="annotation-saved">
    {{ $t('annotations.saved', {
      site: edited.site === session.site?.number ? '' : sites.nameOf(edited.site), by: edited.by, at: stamp(edited.at),
    }) }}
    <b v-if="edited.only" class="warn" data-testid="annotation-only"> · {{ $t('annotations.only') }}</b>
    <UnsharedLine v-else-if="session.has('see_status')" :id="id" />
  </small>
  <p v-if="!annotations.writes">{{ form.text }}</p>
  <form v-else class="col" @submit.prevent="save">
    <div v-if="kind === 'point'" class="row sign">
      <MarkerSign v-if="form.symbol" v-bind="symbols[form.symbol]" square />
      <select v-model="subject" class="grow" :aria-label="$t('annotations.about')" data-testid="annotation-about">
        <option value="">{{ $t('annotations.about') }}</option>
        <option v-for="(_, symbol) in symbols" :key="symbol" :value="symbol">{{ $t(`annotations.symbol.${symbol}`) }}</option>
        <optgroup v-for="(things, sort) in pinnable" :key="sort" :label="$t(`annotations.of.${sort}`)">
          <option v-for="[key, name] in things" :key="key" :value="`${sort}:${key}`">{{ name }}</option>
        </optgroup>
      </select>
    </div>
    <div v-else class="row sign">
      <MarkerSign icon="pen" :colour="form.colour" square />
      <select v-model="form.colour" class="grow" :aria-label="$t('annotations.in_colour')">
        <option v-for="colour in colours" :key="colour" :value="colour">{{ $t(`annotations.colour.${colour}`) }}</option>
      </select>
    </div>
    <input
      v-if="!form.about" v-model="form.text" maxlength="100" :placeholder="$t('annotations.text')"
      :aria-label="$t('annotations.text')" data-testid="annotation-text"
    />
    <label v-if="kind === 'area'" class="row">
      <input v-model="form.danger" type="checkbox" data-testid="annotation-danger" />{{ $t('annotations.danger') }}
    </label>
    <div class="row">
      <button class="primary grow" data-testid="annotation-save">{{ $t('ui.save') }}</button>
      <button type="button" @click="tools.points = []; tools.drawing = true">{{ $t('annotations.redraw') }}</button>
      <button
        v-if="kind === 'area' && session.has('patch')" type="button" @click="tools.begin('polygon', tools.points)"
      >
        {{ $t('annotations.choose') }}
      </button>
      <button v-if="edited" type="button" class="danger" data-testid="annotation-remove" @click="remove">
        {{ $t('ui.delete') }}
      </button>
    </div>
  </form>
</template>

<style scoped>
.sign { flex-wrap: nowrap; } .sign select { width: 0; }
</style>
