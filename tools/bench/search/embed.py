"""Embeds definitions of WordNet with all-MiniLM-L6-v2, on one thread.

Usage: embed.py FOLDER COUNT [SECONDS]. It writes texts.tsv and appends to vectors.f32, so a run
that ends early, or after SECONDS, can be continued.
"""
import hashlib
import sys
import time
from pathlib import Path

import numpy
import onnxruntime
from huggingface_hub import hf_hub_download
from tokenizers import Tokenizer

MODEL, DIMENSIONS, PIECE, BATCH = "Xenova/all-MiniLM-L6-v2", 384, 2000, 32
WORDNET = Path("/usr/share/wordnet")


def definitions():
    """The topic and the text of each distinct definition, in a fixed random order."""
    topics = {}
    for part in ("noun", "verb", "adj", "adv"):
        for line in (WORDNET / f"data.{part}").read_text("latin1").splitlines():
            if not line.startswith(" "):
                text = line.split(" | ", 1)[1].split('"')[0].strip(" ;:")
                topics.setdefault(text, line.split(" ")[1])
    texts = sorted(filter(None, topics), key=lambda text: hashlib.sha1(text.encode()).digest())
    return [(topics[text], text) for text in texts]


def embed(session, tokenizer, texts):
    tokens = [encoding.ids for encoding in tokenizer.encode_batch(texts)]
    # Texts of similar length share a batch, so that little work goes into padding.
    order = sorted(range(len(texts)), key=lambda at: len(tokens[at]))
    vectors = numpy.zeros((len(texts), DIMENSIONS), "<f4")
    for start in range(0, len(order), BATCH):
        batch = order[start : start + BATCH]
        ids = numpy.zeros((len(batch), len(tokens[batch[-1]])), numpy.int64)
        for row, at in enumerate(batch):
            ids[row, : len(tokens[at])] = tokens[at]
        mask = (ids != 0).astype(numpy.int64)
        inputs = {"input_ids": ids, "attention_mask": mask, "token_type_ids": 0 * ids}
        sums = (session.run(None, inputs)[0] * mask[:, :, None]).sum(axis=1)
        vectors[batch] = sums / numpy.linalg.norm(sums, axis=1, keepdims=True)
    return vectors


def main(folder, count, seconds="inf"):
    end = time.monotonic() + float(seconds)
    rows = definitions()[: int(count)]
    Path(folder, "texts.tsv").write_text("".join(f"{topic}\t{text}\n" for topic, text in rows))
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.no_padding()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"), options)
    with open(Path(folder, "vectors.f32"), "ab") as file:
        done = file.tell() // (4 * DIMENSIONS)
        file.truncate(done * 4 * DIMENSIONS)
        while done < len(rows) and time.monotonic() < end:
            texts = [text for _, text in rows[done : done + PIECE]]
            file.write(embed(session, tokenizer, texts).tobytes())
            done += len(texts)
            print(f"embedded {done} of {len(rows)}", file=sys.stderr)


main(*sys.argv[1:])
