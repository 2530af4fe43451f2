#!/bin/sh
# Makes the prompts anew: Mandarin by espeak-ng, 16 kHz mono, G.722 at 64 kbit/s without a container.
# Needs the Debian packages espeak-ng, sox and ffmpeg.
# The voice "cmn" would read the pinyin of each character as English, with its tone as a number.
set -eu
cd "$(dirname "$0")"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
say() {
	espeak-ng -v cmn-latn-pinyin -s 165 -w "$tmp/a.wav" "$2"
	sox -v 0.7 "$tmp/a.wav" -r 16000 -c 1 -b 16 "$tmp/b.wav" highpass 120 norm -6 \
		silence 1 0.02 0.3% reverse silence 1 0.02 0.3% reverse pad 0.05 0.1
	ffmpeg -v error -y -i "$tmp/b.wav" -ar 16000 -ac 1 -c:a g722 -f g722 "$1.g722"
}
say waiting 您好，请稍候，正在为您转接值班席位
say trunk_busy 线路繁忙，请不要挂机，正在继续为您接通
say on_hold 通话已保持，请稍候
say leave_message 到对方的链路不通，请现在留言，说完挂机，链路恢复后送达
say not_in_group 您无权加入该通话组
say group_joined 已加入通话组，按星号键讲话，按井号键释放
say exercise 这是演练
say denied 话权被占用
say queued 已排队，请稍候
say revoked 话权已收回
say nobody 无人收听
say conference_joined 已进入会商，可以直接讲话，按星号键举手
say muted 您已被静音
say unmuted 您可以讲话了
say conference_over 会商已结束
say conference_removed 您已被请出会商
