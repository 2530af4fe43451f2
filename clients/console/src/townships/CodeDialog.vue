<script setup lang="ts">
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { compact } from '../input/text'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { stamp } from '../ui/time'
import { toast } from '../ui/toast'
import { post } from '../wire/http'
import type { JoinCodeRequest, NetworkSite, NewJoinCode } from '../wire/types'
import { saveText } from './file'

/** Makes the code for a township or a further server, and shows it once. `replaces` is a township that has lost its server. */
const { township, replaces = undefined } = defineProps<{ township: boolean; replaces?: NetworkSite }>()
const emit = defineEmits<{ close: []; made: [] }>()
const { t } = useI18n()
const form = reactive({
  name: replaces?.name ?? '', code: replaces?.code ?? '', duty_number: '', site: '', file: false, replace: !!replaces,
})
const made = ref<NewJoinCode>()
const shown = ref<HTMLTextAreaElement>()

const make = () => attempt(async () => {
  const request: JoinCodeRequest = township ? { township: { ...form, site: Number(compact(form.site)) } } : {}
  made.value = await post<NewJoinCode>('/join-codes', request)
  emit('made')
})
async function copy(text: string): Promise<void> {
  shown.value?.select() // without clipboard access the user can copy by keyboard
  if (navigator.clipboard && await attempt(() => navigator.clipboard.writeText(text))) toast(t('townships.copied'))
}
</script>

<template>
  <Modal :title="$t(replaces ? 'townships.replace' : township ? 'townships.add' : 'townships.add_node')" @close="emit('close')">
    <div v-if="made" class="form">
      <b v-if="township" role="status">{{ $t('townships.made', { name: made.code.name, site: made.code.site, n: made.people }) }}</b>
      <p v-if="township && !made.people" class="warn">{{ $t('townships.no_people') }}</p>
      <textarea ref="shown" readonly rows="3" :value="made.text" :aria-label="$t('townships.code')" data-testid="code-text"></textarea>
      <p>{{ $t('townships.once', { at: stamp(made.code.expires) }) }}</p>
      <p class="dim">{{ $t('townships.how') }} <code>guantong init -join {{ made.file ? `guantong-${made.code.site}.txt` : $t('townships.code') }}</code></p>
      <p v-if="made.file" class="warn">{{ $t('townships.file_hint') }}</p>
      <div class="row">
        <button v-if="made.file" class="primary" data-testid="code-file" @click="saveText(made.file, `guantong-${made.code.site}.txt`)">
          {{ $t('townships.download') }}
        </button>
        <button :class="{ primary: !made.file }" data-testid="code-copy" @click="copy(made.text)">{{ $t('townships.copy') }}</button>
        <button data-testid="code-done" @click="emit('close')">{{ $t('townships.done') }}</button>
      </div>
    </div>
    <form v-else class="form" @submit.prevent="make">
      <template v-if="township">
        <p v-if="replaces" class="warn">{{ $t('townships.replace_hint', { name: replaces.name }) }}</p>
        <label class="field">
          <span>{{ $t('townships.name') }}</span>
          <input v-model="form.name" required maxlength="40" data-testid="township-name" />
        </label>
        <label v-if="!replaces" class="field">
          <span>{{ $t('townships.division') }}</span>
          <input v-model="form.code" required maxlength="20" inputmode="numeric" data-testid="township-division" />
        </label>
        <label class="field">
          <span>{{ $t(replaces ? 'townships.duty_number_again' : 'townships.duty_number') }}</span>
          <input v-model="form.duty_number" type="tel" maxlength="20" data-testid="township-duty" />
        </label>
        <label v-if="!replaces" class="field">
          <span>{{ $t('townships.number') }}</span>
          <input v-model="form.site" pattern="\s*[0-9０-９]{1,4}\s*" inputmode="numeric" data-testid="township-number" />
          <small class="dim">{{ $t('townships.number_hint') }}</small>
        </label>
        <label class="inline"><input v-model="form.file" type="checkbox" data-testid="township-stick" /> {{ $t('townships.by_stick') }}</label>
      </template>
      <p v-else>{{ $t('townships.node_hint') }}</p>
      <button :class="replaces ? 'danger' : 'primary'" data-testid="code-make">
        {{ $t(replaces ? 'townships.replace_make' : 'townships.make') }}
      </button>
    </form>
  </Modal>
</template>

<style scoped>p { margin: 0; } textarea { font-family: monospace; word-break: break-all; }</style>
